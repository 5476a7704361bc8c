package io.quorlite.agent.data.migration;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Opens the source that {@code import --from} names: an etcd-compatible endpoint, an etcd snapshot or kine's SQLite
 * file. A file's type is detected from its content, not its name. Stateless.
 */
public final class Sources {
    private static final byte[] SQLITE = "SQLite format 3\0".getBytes(StandardCharsets.US_ASCII);

    private static final String FORMS = "The source must be a running etcd, kine or k8s-dqlite (https://host:2379,"
            + " unix:///path/kine.sock:12379), an etcd snapshot file, or kine's SQLite file.";

    private Sources() {}

    /**
     * Opens a source.
     *
     * @param from a comma-separated list of endpoint URLs, or a file path
     * @param prefix the prefix of the keys to read; empty for all keys
     * @throws AgentException if {@code from} is not a supported source
     */
    public static CopySource open(String from, Bytes prefix, ClientCredentials files) throws IOException {
        if (EtcdConnection.isAddress(from)) {
            return new EtcdSource(firstReachable(List.of(from.split(",")), files), prefix);
        }
        Path file = Path.of(from);
        if (!Files.isRegularFile(file)) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NO_SOURCE",
                    Files.isDirectory(file)
                            ? from
                                    + " is a directory. To read a data directory, give the endpoint of the server that uses it."
                            : "There is no file " + from + ".",
                    FORMS);
        }
        byte[] head;
        try (InputStream in = Files.newInputStream(file)) {
            head = in.readNBytes(SQLITE.length);
        }
        if (Arrays.equals(head, SQLITE) && KineFile.isKineFile(file)) {
            return new KineFile(file, prefix);
        }
        if (EtcdSnapshot.isEtcdSnapshot(file)) {
            return new EtcdSnapshotSource(file, prefix);
        }
        throw new AgentException(
                ErrorKind.USAGE,
                "UNKNOWN_FILE",
                from + " is neither an etcd snapshot file nor kine's SQLite file.",
                Advice.of("If it is a Quorlite backup, restore it instead: ", Step.of("restore", Step.quoted(from))));
    }

    /** Connects to the first endpoint that responds. If none does, throws the most specific error. */
    private static EtcdConnection firstReachable(List<String> endpoints, ClientCredentials files) {
        try {
            return EtcdConnection.open(endpoints.get(0).strip(), files);
        } catch (AgentException first) {
            if (endpoints.size() == 1 || first.kind() == ErrorKind.USAGE) {
                throw first;
            }
            try {
                return firstReachable(endpoints.subList(1, endpoints.size()), files);
            } catch (AgentException later) {
                throw later.kind() == ErrorKind.UNREACHABLE || later.kind() == ErrorKind.TIMEOUT ? first : later;
            }
        }
    }
}
