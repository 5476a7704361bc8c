package io.quorlite.mvcc;

import io.quorlite.internal.support.Excerpt;
import java.util.List;

/**
 * The result of a transaction.
 *
 * @param revision the store's main revision afterwards, which is unchanged if nothing was written; 0 for a nested
 *     transaction, whose header etcd leaves empty
 * @param succeeded whether the success branch was taken
 */
public record TxnResult(long revision, boolean succeeded, List<OpResult> results) {
    /** Returns a short description for messages and logs. */
    @Override
    public String toString() {
        return "TxnResult[revision=" + revision + ", succeeded=" + succeeded + ", results=" + Excerpt.of(results) + "]";
    }
}
