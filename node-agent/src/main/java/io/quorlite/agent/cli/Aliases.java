package io.quorlite.agent.cli;

import io.quorlite.agent.cli.common.SuggestedCommands;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Translates command names of similar tools into {@code node-agent} commands, such as etcdctl's {@code member list}
 * into {@code members}. Does no I/O.
 */
final class Aliases {
    private static final Map<List<String>, String> NAMES = Map.of(
            List.of("member", "list"), "members",
            List.of("member", "remove"), "remove-node",
            List.of("member", "promote"), "promote",
            List.of("endpoint", "status"), "status",
            List.of("endpoint", "health"), "status",
            List.of("etcd", "leave"), "leave",
            List.of("etcd", "member-list"), "members");

    private Aliases() {}

    /**
     * A command line after its alias, if any, has been replaced by the {@code node-agent} command.
     *
     * @param notice the message that tells the user the command's real name, or empty if no alias was used
     */
    record Translation(List<String> arguments, String notice) {}

    static Translation of(List<String> arguments) {
        if (arguments.size() < 2) {
            return new Translation(arguments, "");
        }
        List<String> firstTwoWords = arguments.subList(0, 2);
        String name = NAMES.get(firstTwoWords);
        if (name == null) {
            return new Translation(arguments, "");
        }
        List<String> translated = new ArrayList<>(List.of(name));
        translated.addAll(arguments.subList(2, arguments.size()));
        return new Translation(
                translated,
                "'" + String.join(" ", firstTwoWords) + "' is an alias for '" + SuggestedCommands.typedName() + " "
                        + name + "'");
    }

    static Translation of(String... arguments) {
        return of(Arrays.asList(arguments));
    }
}
