package io.quorlite.agent.data.migration;

import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.Set;

/** The store or file from which an import or export reads keys. A source is never modified. Not thread-safe. */
public interface CopySource extends AutoCloseable {
    /**
     * The keys in which kube-apiserver and kine record the last compaction revision. They are not copied, because that
     * revision is meaningless in another store.
     */
    Set<Bytes> COMPACTION_KEYS = Set.of(Bytes.utf8("compact_rev_key"), Bytes.utf8("compact_rev_key_apiserver"));

    /** Returns the source's type and location, for messages. */
    String name();

    /** Opens a reader of the source's keys at its current revision. */
    KeyReader entries();

    /**
     * Opens a reader of the keys that an import or export copies. The reader throws an {@link AgentException} if the
     * source itself holds an unfinished copy.
     */
    default KeyReader copiedKeys() {
        return entries().filter(kv -> {
            if (kv.key().startsWith(CopyTarget.MARKER_PREFIX)) {
                throw new AgentException(
                        ErrorKind.CONFLICT,
                        "SOURCE_UNFINISHED",
                        "The source is incomplete: it is itself the target of an unfinished import or export.",
                        "Finish that copy first by running the interrupted command again.");
            }
            return !COMPACTION_KEYS.contains(kv.key());
        });
    }

    /** Returns the lease's granted TTL, or 0 or less if the lease has expired. */
    long ttlSeconds(long lease);

    /**
     * Returns whether the lease may have expired in this source. If so, a copied key with that lease may be missing
     * from the source without that being an error.
     */
    boolean mayHaveExpired(long lease);

    @Override
    void close();
}
