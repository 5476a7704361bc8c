package io.quorlite.mvcc;

import io.quorlite.internal.support.Excerpt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of one operation of a transaction. The variants correspond to those of {@link Op}. */
public sealed interface OpResult permits OpResult.Range, OpResult.Put, OpResult.DeleteRange, OpResult.Nested {
    record Range(RangeResult result) implements OpResult {}

    /**
     * The result of a put.
     *
     * @param prevKv the previous version; null if it was not requested or the key did not exist
     */
    record Put(long revision, @Nullable KeyValue prevKv) implements OpResult {}

    /**
     * The result of a range deletion.
     *
     * @param prevKvs the deleted versions in key order, if they were requested
     */
    record DeleteRange(long revision, long deleted, List<KeyValue> prevKvs) implements OpResult {
        /** Returns a short description for messages and logs. */
        @Override
        public String toString() {
            return "DeleteRange[revision=" + revision + ", deleted=" + deleted + ", prevKvs=" + Excerpt.of(prevKvs)
                    + "]";
        }
    }

    record Nested(TxnResult result) implements OpResult {}
}
