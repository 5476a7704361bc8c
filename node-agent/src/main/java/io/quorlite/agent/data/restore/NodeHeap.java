package io.quorlite.agent.data.restore;

import io.quorlite.agent.host.service.InstalledService;
import io.quorlite.agent.node.MemoryVariables;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.TextFile;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks, before a restore, that the backup's key index fits into the node's JVM heap. The heap size is read from
 * {@code NODE_AGENT_HEAP}, in the service's environment file or else in this process's environment or that of the
 * node's last start.
 */
public final class NodeHeap {
    private static final String VARIABLE = "NODE_AGENT_HEAP";

    /** The heap that the launcher script gives a node on this host by default. */
    private static final long DEFAULT_BYTES = Long.getLong("node.agent.heap.default", 1024) << 20;

    private static final Pattern SIZE = Pattern.compile("(\\d{1,15})(?:([kmg])i?b?)?", Pattern.CASE_INSENSITIVE);
    private static final Pattern ASSIGNMENT = Pattern.compile("(?m)^\\s*(?:export\\s+)?" + VARIABLE + "=[\"']?(\\w+)");

    private NodeHeap() {}

    /**
     * Checks that the node's configured JVM heap can hold an in-memory key index of {@code indexBytes}.
     *
     * @throws AgentException if the heap is too small
     */
    public static void requireFits(DataFolder folder, long indexBytes) throws IOException {
        InstalledService service = InstalledService.of(folder).orElse(null);
        Path file =
                service == null ? null : Path.of(service.systemd() ? "/etc/default" : "/etc/conf.d", service.name());
        long heapBytes = bytes(
                file == null
                        ? System.getenv()
                                .getOrDefault(
                                        VARIABLE,
                                        MemoryVariables.remembered(folder).getOrDefault(VARIABLE, ""))
                        : assigned(file));
        if (indexBytes > new HeapLimits(heapBytes).loadableIndexBytes()) {
            throw new AgentException(
                    ErrorKind.NO_SPACE,
                    "NO_SPACE",
                    "Refused: the backup's keys do not fit in the node's heap of " + (heapBytes >> 20)
                            + " MiB. Nothing was changed.",
                    "Set " + VARIABLE + "=" + HeapLimits.heapFor(indexBytes) + " or more"
                            + (file == null ? "" : " in " + file) + ", on every node.");
        }
    }

    private static @Nullable String assigned(Path file) throws IOException {
        return Files.isReadable(file)
                ? ASSIGNMENT
                        .matcher(TextFile.read(file))
                        .results()
                        .reduce((first, last) -> last)
                        .map(match -> match.group(1))
                        .orElse(null)
                : null;
    }

    /**
     * Parses a heap size such as {@code 2g} into bytes, as the launcher script does. Returns the default for null or
     * invalid text; the launcher script reports an invalid size when the node starts.
     */
    private static long bytes(@Nullable String text) {
        Matcher size = SIZE.matcher(text == null ? "" : text);
        if (!size.matches()) {
            return DEFAULT_BYTES;
        }
        int power = size.group(2) == null ? 0 : 1 + "kmg".indexOf(size.group(2).toLowerCase(Locale.ROOT));
        return (long) (Long.parseLong(size.group(1)) * Math.pow(1024, power));
    }
}
