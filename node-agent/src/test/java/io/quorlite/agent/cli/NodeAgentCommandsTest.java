package io.quorlite.agent.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Full
class NodeAgentCommandsTest {
    private static final Pattern STEP = Pattern.compile("Step\\.(?:of\\(|on\\([^,]+,)\\s*\"([^\"]+)\"");

    @Test
    void everyStepNamesACommand() throws IOException {
        Set<String> commands = new TreeSet<>();
        for (String module : List.of("clients", "datastore-core", "etcd-grpc-shim", "quorlite-node", "node-agent")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module))) {
                for (Path file : files.filter(one -> one.toString().matches(".*/src/main/.*\\.java"))
                        .toList()) {
                    STEP.matcher(Files.readString(file)).results().forEach(step -> commands.add(step.group(1)));
                }
            }
        }
        assertThat(commands).contains("recover salvage", "add-node").allSatisfy(command -> {
            CommandLine parser = NodeAgent.parser("help");
            for (String word : command.split(" ", -1)) {
                assertThat(parser.getSubcommands()).as(command).containsKey(word);
                parser = requireNonNull(parser.getSubcommands().get(word));
            }
        });
    }
}
