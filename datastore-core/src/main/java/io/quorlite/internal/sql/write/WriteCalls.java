package io.quorlite.internal.sql.write;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.statement.StackGuard;
import io.quorlite.internal.sql.write.ScheduledTransaction.Call;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a client's call on the write connection, under the write lock and on a stack that is large enough. Thread-safe.
 */
final class WriteCalls {
    private final WritableReplica replica;
    private final WriteScheduler scheduler;
    private final LongSupplier millis;

    /** @param millis supplies the wall-clock time in milliseconds */
    WriteCalls(WritableReplica replica, WriteScheduler scheduler, LongSupplier millis) {
        this.replica = replica;
        this.scheduler = scheduler;
        this.millis = millis;
    }

    /** An operation that runs while the write lock is held. */
    interface LockedOperation<T> {
        T run(LeaderTransaction transaction) throws SqlFailure, SQLException;
    }

    /**
     * Acquires the write lock for a transaction, and runs {@code operation}. If the transaction is outside the commit
     * group, its earlier statements are replayed first. The operation may run more than once.
     *
     * @param sql the client's statement that {@code operation} prepares or runs; null if there is none
     */
    <T> T run(ScheduledTransaction scheduled, Call call, @Nullable String sql, LockedOperation<T> operation)
            throws SqlFailure {
        while (true) {
            scheduler.enter(scheduled, call);
            T result = null;
            SqlFailure failure = null;
            try {
                result = fitsThisStack(scheduled, sql)
                        ? runHere(scheduled, operation)
                        : runOnLargeStack(scheduled, operation);
            } catch (SqlFailure e) {
                failure = e;
            } catch (SQLException e) {
                throw abort(scheduled, e);
            } catch (OpenCommitGroup.ReplayException e) {
                throw abort(scheduled, e.reason());
            } catch (RuntimeException | Error e) {
                // Catch Error too, such as OutOfMemoryError: the write connection's state is unknown, and nothing else
                // would release the write lock.
                SqlFailure broken = scheduler.fail(e);
                throw e instanceof StorageException ? broken : SqlFailure.suspect(broken.getMessage());
            }
            SqlFailure reported = scheduler.leave(scheduled, failure);
            if (reported == null) {
                return Objects.requireNonNull(result);
            }
            if (reported.kind() != SqlFailure.Kind.NEW_GROUP) {
                throw reported;
            }
        }
    }

    private boolean fitsThisStack(ScheduledTransaction scheduled, @Nullable String sql) throws SQLException {
        if (LargeStack.isCurrent()) {
            return true;
        }
        if (scheduled.settings.connection().isOpen()) {
            return false;
        }
        StackGuard stack = replica.writer().stack();
        if (!stack.isCurrent() && replica.openGroup() == null) {
            stack.refresh();
        }
        LeaderTransaction open = scheduled.execution();
        return stack.isCurrent()
                && (sql == null || stack.isShallow(sql))
                && (open == null ? scheduled.transcript.allMatch(stack::isShallow) : !open.hasWrittenVirtualTable());
    }

    private <T> T runHere(ScheduledTransaction scheduled, LockedOperation<T> operation)
            throws SqlFailure, SQLException {
        LeaderTransaction open = scheduled.execution();
        if (open == null) {
            return operation.run(beginInGroup(scheduled));
        }
        replica.writer().limits().setAccount(scheduled.transcript.account());
        return operation.run(open);
    }

    private <T> T runOnLargeStack(ScheduledTransaction scheduled, LockedOperation<T> operation)
            throws SqlFailure, SQLException {
        try {
            return LargeStack.call(() -> runHere(scheduled, operation));
        } catch (SqlFailure | SQLException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            // cannot happen; LargeStack.Task can declare only one exception type
            throw new IllegalStateException("unexpected checked exception", e);
        }
    }

    /**
     * Handles an SQLite error outside a client's statement, and returns the failure for the client. Rolls back all
     * transactions of the open commit group; after an I/O error or corruption, reports the replica as failed instead.
     */
    private SqlFailure abort(ScheduledTransaction scheduled, SQLException cause) {
        SqliteError error = SqliteError.of(cause);
        if (error.isStorageFailure()
                && !(error.isCorrupt()
                        && scheduled
                                .settings
                                .connection()
                                .isOpen())) { // a session with its own connection can cause a corruption error by
            // editing the schema
            return scheduler.fail(StorageException.of("using the write connection", cause));
        }
        SqlFailure failure = SqlFailure.conflict(
                "the transaction was rolled back with its commit group, the batch of transactions that share its log"
                        + " entry (" + error.message() + "); retry it");
        scheduler.discardGroup(scheduled, failure);
        return failure;
    }

    /**
     * Begins the transaction in the open commit group, starting a group if necessary, and replays its earlier
     * statements.
     */
    private LeaderTransaction beginInGroup(ScheduledTransaction scheduled) throws SqlFailure, SQLException {
        OpenCommitGroup group = replica.openGroup();
        if (group != null
                && (group.isForeignKeysOff() != scheduled.settings.foreignKeysOff()
                        || group.size() == 0 && (scheduled.isExclusive() || group.isExclusive()))) {
            replica.undo(); // safe: this commit group has no finished transaction to lose
            group = null;
        }
        if (group == null) {
            group = replica.begin(
                    millis.getAsLong(), scheduled.settings.foreignKeysOff(), scheduled.settings.connection());
        }
        if (scheduled.settings.connection().isLost()) {
            throw SqlFailure.connectionStateLost();
        }
        replica.writer().limits().setAccount(scheduled.transcript.account());
        if (scheduled.isExclusive()) {
            group.makeExclusive();
        }
        TransactionTranscript transcript = scheduled.transcript;
        LeaderTransaction transaction = group.begin(transcript);
        if (group.size() > 0 || !scheduled.hasOnlyRead(replica.position().sequence())) {
            // Other transactions have written since this one read, so replay its statements to check that the results
            // are unchanged.
            try {
                transaction.validate();
            } catch (SqlFailure e) {
                group.abandon(); // a partial replay must not stay in the group
                throw e;
            }
        }
        if (scheduled.settings.connection().isOpen()) {
            transcript.forgoReplay(); // no replay: a rollback does not undo changed connection settings
        }
        scheduled.joinGroup(transaction);
        return transaction;
    }
}
