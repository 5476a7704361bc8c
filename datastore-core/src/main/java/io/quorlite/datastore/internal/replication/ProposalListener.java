package io.quorlite.datastore.internal.replication;

/**
 * Receives the progress and failures of a proposal. Success is not reported here; the entry then arrives as a committed
 * entry.
 */
public interface ProposalListener {
    /**
     * Called when the proposal entered the log in {@code term}, or was sent to that term's leader. If an entry of a
     * later term is applied first, the proposal will never be applied.
     */
    void sent(long term);

    /** Called if the proposal never entered a log, so it is safe to retry. */
    void refused(ReplicationException reason);

    /**
     * Called if the proposal may or may not commit, now or later, because the leader stepped down or became
     * unreachable.
     */
    void unknown(ReplicationException reason);
}
