package io.quorlite.internal.sql.replication;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.internal.sql.write.CommitGroupLog;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.internal.support.Loggers;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Proposes the log entries of commit groups, and retries an entry until its outcome is known. Thread-safe. */
public final class CommitGroupProposer implements CommitGroupLog {
    private static final Logger LOG = Loggers.getLogger(CommitGroupProposer.class);

    /** The delay before an entry that the log has rejected is proposed again. */
    private static final long RETRY_MILLIS = 1_000;

    private final Proposer proposer;
    private final Executor threads;
    private final ScheduledExecutorService timer;
    private final AtomicInteger transferring =
            new AtomicInteger(); // the number of proposals in flight, excluding retries after an unknown outcome

    /**
     * Creates a proposer for all SQL databases of a member.
     *
     * @param threads runs the rollback of failed groups, which is too slow for the Raft and timer threads that complete
     *     proposals
     * @param timer schedules retries
     */
    public CommitGroupProposer(Proposer proposer, Executor threads, ScheduledExecutorService timer) {
        this.proposer = proposer;
        this.threads = threads;
        this.timer = timer;
    }

    @Override
    public void propose(SqlEntry entry, long term, Runnable lost) {
        transferring.incrementAndGet();
        var unused = proposer.proposeInTerm(entry, term).whenComplete((outcome, failure) -> {
            transferring.decrementAndGet();
            Kind kind = kindOf(failure);
            if (kind != null && kind.isOutcomeUnknown()) {
                proposeAgain(entry, term);
            } else if (isBackpressure(kind) && entry instanceof PageChunk chunk && chunk.number() != 0) {
                // Do not discard a large transaction whose earlier chunks are committed.
                later(() -> propose(entry, term, lost));
            } else if (kind != null || outcome instanceof Outcome.WrongTerm) {
                LOG.info(
                        "the Raft log rejected an SQL commit of term {}, so its clients must retry: {}",
                        term,
                        failure == null
                                ? "the term has ended"
                                : ExceptionMapper.of(failure).getMessage());
                notifyLost(lost);
            }
        });
    }

    @Override
    public boolean isTransferring() {
        return transferring.get() > 0 && proposer.isTransferring();
    }

    private void notifyLost(Runnable lost) {
        try {
            threads.execute(lost);
        } catch (RejectedExecutionException e) {
            lost.run(); // run here, or else the database stays blocked for writes
        }
    }

    /**
     * Proposes an entry again after a proposal ended with an unknown outcome. The database accepts no writes until the
     * Raft log shows whether the entry was committed. If both proposals commit, the second is a no-op. A failure of
     * this proposal does not prove that the first one failed.
     *
     * <p>The entry is also retried if no leader accepts it: after a failed leadership transfer the same term continues,
     * and nothing else would settle the group's outcome.
     */
    private void proposeAgain(SqlEntry entry, long term) {
        var unused = proposer.proposeInTerm(entry, term).whenComplete((outcome, failure) -> {
            Kind kind = kindOf(failure);
            if (kind != null && kind.isOutcomeUnknown()) {
                proposeAgain(entry, term);
            } else if (isBackpressure(kind) || kind == Kind.NO_LEADER) {
                later(() -> proposeAgain(entry, term));
            }
        });
    }

    private static @Nullable Kind kindOf(@Nullable Throwable failure) {
        return failure == null ? null : ExceptionMapper.of(failure).kind();
    }

    private static boolean isBackpressure(@Nullable Kind kind) {
        return kind == Kind.OVERLOADED || kind == Kind.TIMEOUT;
    }

    private void later(Runnable retry) {
        var unused = timer.schedule(retry, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
}
