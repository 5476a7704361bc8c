package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.replication.ReplicationStatus;
import io.quorlite.system.SystemTxn;
import java.util.concurrent.CompletableFuture;

/**
 * Commits time marks while this member is the leader. A time mark is a system record that adds the times of changes, by
 * the leader's clock, to the Raft log. Confined to the thread of the {@link UploadLoop}.
 */
final class TimeMarker {
    private final BackupContext context;
    private CompletableFuture<?> committing = CompletableFuture.completedFuture(null);
    private long nextNanos = System.nanoTime();

    TimeMarker(BackupContext context) {
        this.context = context;
    }

    /**
     * Proposes a time mark (a system record with the times of recent changes) if one is due. Returns the future of the
     * latest mark's commit.
     *
     * @param last whether the node is stopping, so that the mark cannot wait
     */
    CompletableFuture<?> tick(String history, long nanos, boolean last) {
        ReplicationStatus status = context.store().recentReplication();
        if (status.isLeader() && committing.isDone() && (last || nanos - nextNanos >= 0)) {
            SystemTxn mark = context.feed().clock().nextMark(history, status.term());
            if (mark != null) {
                nextNanos = nanos + context.timing().markInterval().toNanos();
                committing = context.store().system().commit(mark);
            }
        }
        return committing;
    }
}
