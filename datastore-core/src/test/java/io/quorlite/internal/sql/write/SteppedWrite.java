package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.sql.common.ReadBarrier;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.TableDump;
import io.quorlite.internal.sql.storage.OpenDatabase;
import io.quorlite.internal.sql.storage.SqlDatabase;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A non-blocking write transaction on the leader, for single-threaded simulations. */
public final class SteppedWrite {
    /** The transaction's outcome as its client sees it. */
    public enum End {
        OPEN,
        KEPT,
        LOST,
        UNKNOWN
    }

    private final ScheduledTransaction scheduled;

    private SteppedWrite(ScheduledTransaction scheduled) {
        this.scheduled = scheduled;
    }

    /** Runs the statements and starts the commit. Returns null if that is not possible, for example on a follower. */
    public static @Nullable SteppedWrite begin(SqlDatabase database, long seed, String... statements) {
        OpenDatabase open = database.acquire();
        try {
            if (open.replica().openGroup() != null) {
                return null; // it would block on the write lock
            }
            ScheduledTransaction scheduled = open.leader()
                    .newTransaction(new TransactionTranscript(seed, new SessionState(0, 0)), settings(() -> {}));
            for (String sql : statements) {
                open.leader().execute(scheduled, sql, List.of(List.of()));
            }
            open.leader().end(scheduled, true);
            return new SteppedWrite(scheduled);
        } catch (SqlFailure notLeading) {
            return null;
        } finally {
            database.release();
        }
    }

    /** Returns the settings of an ordinary transaction that begins with a write. */
    static ScheduledTransaction.Settings settings(ReadBarrier barrier) {
        return new ScheduledTransaction.Settings(
                new DedicatedConnection(), barrier, ScheduledTransaction.NO_SEQUENCE, false, false, false);
    }

    public End end() {
        SqlFailure refused = scheduled.failure();
        if (scheduled.awaitsOutcome()) {
            return End.OPEN;
        }
        return refused == null ? End.KEPT : refused.kind() == SqlFailure.Kind.CONFLICT ? End.LOST : End.UNKNOWN;
    }

    /** Runs a query on this member's committed data, after rolling back any uncommitted commit group. */
    public static List<String> rows(SqlDatabase database, String query) {
        OpenDatabase open = database.acquire();
        try {
            open.replica().undo();
            return TableDump.rows(open.replica().writer(), query);
        } catch (Exception e) {
            throw new AssertionError(query, e);
        } finally {
            database.release();
        }
    }
}
