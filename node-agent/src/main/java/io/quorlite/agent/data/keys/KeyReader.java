package io.quorlite.agent.data.keys;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the live keys of a store or file, in key order, with at most one page in memory. Failures are unchecked
 * exceptions with a message for the user. Not thread-safe.
 */
public interface KeyReader extends AutoCloseable {
    /** Returns the revision at which all keys are read, or 0 if the keys may be from different revisions. */
    long revision();

    /** Returns the next key, or null at the end. */
    @Nullable KeyValue next();

    @Override
    void close();

    /** Returns a reader of the keys that satisfy {@code condition}. Closing the new reader closes this reader. */
    default KeyReader filter(Predicate<KeyValue> condition) {
        KeyReader all = this;
        return new KeyReader() {
            @Override
            public long revision() {
                return all.revision();
            }

            @Override
            public @Nullable KeyValue next() {
                KeyValue kv = all.next();
                while (kv != null && !condition.test(kv)) {
                    kv = all.next();
                }
                return kv;
            }

            @Override
            public void close() {
                all.close();
            }
        };
    }

    /** Returns a reader of the same keys that throws an {@link AgentException} if a key is repeated or out of order. */
    default KeyReader checkingOrder() {
        @Nullable Bytes[] last = {null};
        return filter(kv -> {
            if (last[0] != null && last[0].compareTo(kv.key()) >= 0) {
                throw new AgentException(
                        ErrorKind.INTERNAL_ERROR,
                        "the store returned keys out of order: " + kv.key() + " came after " + last[0]);
            }
            last[0] = kv.key();
            return true;
        });
    }
}
