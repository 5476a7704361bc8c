package io.quorlite.internal.watch;

import io.quorlite.mvcc.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the watches of one stream against the client's current permissions. {@link WatchHub} calls it while
 * holding its lock, so implementations must not block or call {@code WatchHub}.
 */
public interface WatchRights {
    /** Allows every watch and never ends the stream. */
    WatchRights ALL = new WatchRights() {
        @Override
        public @Nullable RuntimeException refusal(KeyRange keys) {
            return null;
        }

        @Override
        public @Nullable RuntimeException end() {
            return null;
        }
    };

    /** Returns the error with which a watch on these keys is rejected, or null if the watch is allowed. */
    @Nullable RuntimeException refusal(KeyRange keys);

    /** Returns the error with which an existing watch on these keys is ended, or null if the watch may continue. */
    default @Nullable RuntimeException revocation(KeyRange keys) {
        return refusal(keys);
    }

    /**
     * Returns the error with which the whole stream must end, or null if it may continue. The client must then
     * authenticate again and open a new stream.
     */
    @Nullable RuntimeException end();
}
