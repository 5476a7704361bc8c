package io.quorlite.sql;

import io.quorlite.command.SqlStatement.Memory;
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

    private final Turn turn;

    private SteppedWrite(Turn turn) {
        this.turn = turn;
    }

    /** Runs the statements and starts the commit. Returns null if that is not possible, for example on a follower. */
    public static @Nullable SteppedWrite begin(SqlDatabase database, long seed, String... statements) {
        OpenDatabase open = database.take();
        try {
            if (open.replica().own() != null) {
                return null; // it would block on the write lock
            }
            Turn turn = open.leader().turn(new Transcript(seed, new Memory(0, 0)), false);
            for (String sql : statements) {
                open.leader().execute(turn, sql, List.of(List.of()));
            }
            open.leader().end(turn, true);
            return new SteppedWrite(turn);
        } catch (SqlFailure notLeading) {
            return null;
        } finally {
            database.giveBack();
        }
    }

    public End end() {
        SqlFailure refused = turn.refused;
        if (!turn.settled) {
            return End.OPEN;
        }
        return refused == null ? End.KEPT : refused.kind() == SqlFailure.Kind.CONFLICT ? End.LOST : End.UNKNOWN;
    }

    /** Runs a query on this member's committed data, after rolling back any uncommitted commit group. */
    public static List<String> rows(SqlDatabase database, String query) {
        OpenDatabase open = database.take();
        try {
            open.replica().undo();
            return Tables.rows(open.replica().writer(), query);
        } catch (Exception e) {
            throw new AssertionError(query, e);
        } finally {
            database.giveBack();
        }
    }
}
