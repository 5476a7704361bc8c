package io.quorlite.agent.data.migration;

import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.agent.data.keys.SortedKeys;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates a copy's leased keys in the order in which the source created them. etcd's locks and elections are queues of
 * leased keys, in which the oldest key is the holder. Not thread-safe.
 */
final class CreationOrder implements AutoCloseable {
    /** The prefixes of Kubernetes objects. Leased objects, such as Events, are many, and their order means nothing. */
    private static final List<Bytes> KUBERNETES = List.of(Bytes.utf8("k8s\0"), Bytes.utf8("k8s:enc:"));

    /**
     * The keys, each prefixed with its create revision in the source. The mod revision is the create revision in the
     * target, or 0 if the target lacks the key.
     */
    private final SortedKeys queue = SortedKeys.open(e -> new AgentException(
            ErrorKind.NO_SPACE,
            "NO_ROOM",
            "Cannot sort the keys that have a lease: " + e.getMessage() + ".",
            "Free some space in /var/tmp, or set SQLITE_TMPDIR to another directory. Then run the command again."));

    static boolean matters(KeyValue kv) {
        return kv.lease() != 0 && KUBERNETES.stream().noneMatch(kv.value()::startsWith);
    }

    /** Adds a key of the source, with its state in the target. */
    void add(KeyValue wanted, @Nullable KeyValue present) {
        Bytes position = Bytes.wrap(
                ByteBuffer.allocate(Long.BYTES).putLong(wanted.createRevision()).array());
        long created = present == null ? 0 : present.createRevision();
        queue.add(new KeyValue(position.concat(wanted.key()), wanted.value(), 1, created, 1, wanted.lease()));
    }

    /**
     * Creates each key in a transaction of its own, from the first one that is missing or out of order in the target.
     * The keys before that one stay, so that a repeated copy writes only the differences.
     */
    void writeTo(CopyTarget target) {
        long newest = 0;
        try (KeyReader keys = queue.read(Bytes.EMPTY, 0)) {
            for (KeyValue next = keys.next(); next != null; next = keys.next()) {
                long created = next.modRevision();
                if (created > newest) {
                    newest = created;
                    continue;
                }
                newest = Long.MAX_VALUE;
                Bytes key = Bytes.wrap(Arrays.copyOfRange(
                        next.key().unsafeArray(), Long.BYTES, next.key().length()));
                if (created != 0) {
                    target.delete(key);
                    target.flush();
                }
                target.put(new KeyValue(key, next.value(), 1, 1, 1, next.lease()));
                target.flush();
            }
        }
    }

    @Override
    public void close() {
        queue.close();
    }
}
