package io.quorlite.internal.command;

/**
 * The proof in the log that a forwarded SQL call has committed a transaction. The member that forwarded the call needs
 * it if the leader's response is lost.
 *
 * @param callId the random id that the forwarding member gave the call
 * @param complete whether the committing statement returned neither rows nor an error
 * @param changes the update count of the committing statement
 */
public record CommitReceipt(long callId, boolean complete, long changes, long lastRowid) {
    /** The largest encoded size. */
    public static final int BYTES_MAX = 29;
}
