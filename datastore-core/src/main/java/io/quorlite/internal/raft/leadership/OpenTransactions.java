package io.quorlite.internal.raft.leadership;

/** The clients' transactions that would be lost with the leadership. No method blocks. */
public interface OpenTransactions {
    OpenTransactions NONE = () -> true;

    /** Stops admitting transactions. Returns true after the open ones have ended, or have used up their time. */
    boolean drain();

    /** Admits transactions again. */
    default void resume() {}
}
