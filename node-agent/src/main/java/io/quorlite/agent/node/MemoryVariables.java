package io.quorlite.agent.node;

import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the launcher's memory variables between starts. The heap limits the keys of the whole cluster, so it must
 * not depend on the shell from which an operator restarts a node.
 */
public final class MemoryVariables {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryVariables.class);
    private static final Pattern ASSIGNMENT = Pattern.compile("(NODE_AGENT_(?:HEAP|PROFILE))=(\\w+)");

    private MemoryVariables() {}

    /** Stores the values with which a node has started. A failure, such as a full disk, is only logged. */
    static void remember(DataFolder folder, Map<String, String> environment) {
        Map<String, String> used =
                parse(environment.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()));
        try {
            if (!used.equals(remembered(folder))) {
                DurableFile.replace(
                        folder.memory(),
                        used.entrySet().stream().map(one -> one + "\n").collect(Collectors.joining()));
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot write {}, so the next start needs NODE_AGENT_HEAP again: {}",
                    folder.memory(),
                    ErrorTranslator.describe(e));
        }
    }

    /** Returns the variables of the node's last start, by name. */
    public static Map<String, String> remembered(DataFolder folder) throws IOException {
        return Files.isReadable(folder.memory())
                ? parse(Files.readString(folder.memory(), StandardCharsets.ISO_8859_1)
                        .lines())
                : Map.of();
    }

    private static Map<String, String> parse(Stream<String> lines) {
        Map<String, String> values = new TreeMap<>();
        lines.map(line -> ASSIGNMENT.matcher(line.strip()))
                .filter(Matcher::matches)
                .forEach(line -> values.put(line.group(1), line.group(2)));
        return values;
    }
}
