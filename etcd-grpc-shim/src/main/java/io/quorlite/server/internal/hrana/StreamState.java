package io.quorlite.server.internal.hrana;

import org.jspecify.annotations.Nullable;

/**
 * The state of a stream between two requests, as its baton records it.
 *
 * @param foreignKeys the value that the client gave to {@code PRAGMA foreign_keys}; null if it gave none
 * @param queryOnly the value of {@code PRAGMA query_only}
 */
record StreamState(Kind kind, @Nullable Boolean foreignKeys, boolean queryOnly) {
    /** The state that exists only on the stream's node. */
    enum Kind {
        /** The stream has no state that exists only on its node, so any node can continue the stream. */
        PORTABLE,
        /** An open or aborted transaction. Any node can continue the stream with a {@code ROLLBACK}. */
        TRANSACTION,
        /** TEMP objects, connection pragmas, stored SQL, or state that is not known yet. */
        PINNED
    }

    StreamState pinned() {
        return new StreamState(Kind.PINNED, foreignKeys, queryOnly);
    }
}
