package io.quorlite.internal.sql.common;

/** The conditions under which a session writes on the leader. Implementations are thread-safe and do not block. */
public interface WritePermit {
    WritePermit UNCONDITIONAL = term -> true;

    /** Returns whether the session's current call may acquire the write lock from the leader of {@code term}. */
    boolean allowsLock(long term);

    /** Reports that the member has rolled back the session's transaction, for example at its idle timeout. */
    default void aborted() {}

    /** Returns the id for the receipt of a commit by the current call, or 0 if the call needs no receipt. */
    default long callId() {
        return 0;
    }

    /** Returns the tag of the client's thread, or an empty string if that thread has no other transaction. */
    default String threadTag() {
        return "";
    }
}
