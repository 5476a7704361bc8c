package io.quorlite.sql;

import io.quorlite.command.SqlValue;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.LargeStack;
import io.quorlite.jdbc.session.SqlTokens;
import io.quorlite.sqlite.StorageException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Clients' transactions on the member that leads, from their first write on. Thread-safe; one thread at a time has a {@link Turn}.
 */
final class LeaderTransactions {
    private static final Set<String> FREEING = Set.of("DELETE", "DROP", "VACUUM", "PRAGMA");

    private final SqlReplica replica;
    private final WriterTurns turns;
    private final LongSupplier millis;
    private final Supplier<@Nullable WriteRefusal> refusal;
    private final Consumer<Throwable> failures;

    /**
     * @param millis the wall clock
     * @param refusal of changes; null where they are taken
     * @param failures hears of an error after which nobody can write here
     */
    LeaderTransactions(
            SqlReplica replica,
            WriterTurns turns,
            LongSupplier millis,
            Supplier<@Nullable WriteRefusal> refusal,
            Consumer<Throwable> failures) {
        this.replica = replica;
        this.turns = turns;
        this.millis = millis;
        this.refusal = refusal;
        this.failures = failures;
    }

    /**
     * A transaction that has had no turn yet.
     *
     * @param withoutKeys whether foreign keys do not matter in it
     */
    Turn turn(Transcript transcript, boolean withoutKeys) {
        Turn turn = new Turn(transcript, turns.news());
        turn.withoutKeys = withoutKeys;
        turn.alone = withoutKeys;
        return turn;
    }

    /** Waits for the turn, which comes anyway with the first statement. */
    void begin(Turn turn) throws SqlFailure {
        use(turn, null, transaction -> true);
    }

    /**
     * Runs a statement with one set of parameters after the other, when the transaction's turn has come.
     *
     * @throws SqlFailure if one failed; those before it did what they did. After a conflict the transaction is over.
     */
    List<SqlResult> execute(Turn turn, String sql, List<List<SqlValue>> parameterSets) throws SqlFailure {
        List<SqlResult> results = new ArrayList<>(parameterSets.size());
        try {
            return use(turn, sql, transaction -> run(turn, transaction, sql, parameterSets, results));
        } catch (SqlFailure failure) {
            if (turn.ended) {
                awaitEnd(turn); // what a constraint found may be lost with its round
            }
            throw failure;
        }
    }

    /** What a statement wants and gives, by the schema as the transaction has it. */
    Description describe(Turn turn, String sql) throws SqlFailure {
        return use(turn, sql, transaction -> transaction.describe(sql));
    }

    /** The same for a transaction that ends with it, and is kept if it went well. */
    List<SqlResult> executeAndCommit(Turn turn, String sql, List<List<SqlValue>> parameterSets) throws SqlFailure {
        turn.endsWithFailure = true;
        List<SqlResult> results = new ArrayList<>(parameterSets.size());
        Ran ran = use(turn, sql, transaction -> {
            Ran done;
            try {
                done = new Ran(run(turn, transaction, sql, parameterSets, results), null);
            } catch (SqlFailure e) {
                if (e.kind() != SqlFailure.Kind.STATEMENT) {
                    throw e;
                }
                done = new Ran(List.of(), e);
            }
            // One that failed halfway leaves its rows, as SQLite has it; of several all or none.
            end(turn, transaction, done.failure == null || parameterSets.size() == 1);
            return done;
        });
        awaitEnd(turn);
        if (ran.failure != null) {
            throw ran.failure;
        }
        return ran.results;
    }

    /**
     * Ends the transaction, and waits until the log has it.
     *
     * @throws SqlFailure a conflict: nothing was kept; or the outcome is unknown; or what constraints said that wait for the
     *     commit
     */
    void commit(Turn turn) throws SqlFailure {
        end(turn, true);
        awaitEnd(turn);
    }

    /**
     * Ends the transaction without a trace.
     *
     * @throws SqlFailure a conflict, where what it had read is lost
     */
    void rollback(Turn turn) throws SqlFailure {
        if (turns.isLost(turn)) {
            return;
        }
        if (!turns.endUndone(turn)) {
            end(turn, false);
        }
        awaitOutcome(turn);
    }

    /** Whether it is over though its client has not ended it: a constraint did, say. */
    boolean isOver(Turn turn) {
        return turns.isLost(turn);
    }

    /** The same without a word to anybody, and without waiting. */
    void abandon(Turn turn) {
        turns.abandon(turn, SqlFailure.conflict("the transaction was given up"));
    }

    /** Ends the statement that the transaction runs or waits for, if it does. Any thread. */
    void cancel(Turn turn) {
        turns.cancel(turn);
    }

    private void awaitEnd(Turn turn) throws SqlFailure {
        awaitOutcome(turn);
        requireNewest(turn);
    }

    /**
     * What leaves nothing for the log is told by this member alone: another one may lead by now, and have changed what the client
     * was told.
     */
    private void requireNewest(Turn turn) throws SqlFailure {
        ReadBarrier barrier = turn.barrier;
        if (barrier != null && turn.restsOn != Turn.NOWHERE) {
            try {
                barrier.await();
            } catch (SqlFailure failure) {
                throw ofEnd(failure);
            }
            if (turns.isOutdated(turn)) {
                throw SqlFailure.notLeading();
            }
        }
    }

    /** Where the transaction left nothing to keep, only what it had seen of others can be in doubt. */
    private void awaitOutcome(Turn turn) throws SqlFailure {
        try {
            turns.awaitOutcome(turn);
        } catch (SqlFailure failure) {
            throw turn.kept || failure.kind() != SqlFailure.Kind.OUTCOME_UNKNOWN
                    ? failure
                    : SqlFailure.conflict("nothing was changed; what was read may be lost, as the log gave no answer");
        }
    }

    /** Ends it, and does not wait for what the log says. */
    void end(Turn turn, boolean keep) throws SqlFailure {
        turn.endsWithFailure = true; // whatever it is, the client does not come again
        turn.ending = true;
        try {
            use(turn, null, transaction -> {
                end(turn, transaction, keep);
                return keep;
            });
        } catch (SqlFailure failure) {
            throw ofEnd(failure);
        }
    }

    /** Behind a statement that is cancelled its transaction goes on, and here nothing does. */
    private static SqlFailure ofEnd(SqlFailure failure) {
        return failure.kind() == SqlFailure.Kind.CANCELLED
                ? SqlFailure.conflict("ended before it was done, and nothing was kept; repeat the transaction")
                : failure;
    }

    /** @param results of the first sets, where the transaction was begun again since: it has repeated them */
    private List<SqlResult> run(
            Turn turn,
            OwnTransaction transaction,
            String sql,
            List<List<SqlValue>> parameterSets,
            List<SqlResult> results)
            throws SqlFailure {
        StatementTraits traits = traits(transaction, sql);
        boolean writes = traits != null && traits.role() == StatementTraits.Role.WRITE;
        boolean mayGrow = writes && !isFreeing(sql);
        requireTaken(writes, mayGrow);
        SqlWriter writer = replica.writer();
        writer.setGrowing(mayGrow ? refusal : null); // one statement may fill a disk
        try {
            for (List<SqlValue> parameters : parameterSets.subList(results.size(), parameterSets.size())) {
                SqlResult result = turn.transcript.ask(transaction, sql, parameters, millis.getAsLong());
                results.add(result);
                if (traits != null && tellsOfRow(traits, result, turn.transcript.tellsRowids())) {
                    turn.mayThink(Turn.THINKING_LONGER_NANOS);
                }
            }
            return results;
        } catch (SqlFailure e) {
            WriteRefusal ended = writer.refusal(e);
            throw ended == null ? e : ended.failure();
        } finally {
            writer.setGrowing(null);
        }
    }

    /** Whether it says a rowid that may be another's when others insert before it. */
    private static boolean tellsOfRow(StatementTraits traits, SqlResult result, boolean rowids) {
        boolean inserted = result.changes() > 0 && traits.rowid() != StatementTraits.Rowid.STAYS;
        return result.rows() == null ? inserted && rowids : inserted || traits.asksSession();
    }

    /** What deletes is taken on a full disk, too: it makes room. */
    private void requireTaken(boolean writes, boolean mayGrow) throws SqlFailure {
        WriteRefusal now = refusal.get();
        if (now != null && writes && (now.whole() || mayGrow)) {
            throw now.failure();
        }
    }

    private static @Nullable StatementTraits traits(OwnTransaction transaction, String sql) {
        try {
            return transaction.traits(sql);
        } catch (SqlFailure e) {
            return null; // which is told when it runs
        }
    }

    private static boolean isFreeing(String sql) {
        return SqlTokens.first(sql, 1).stream().anyMatch(verb -> FREEING.contains(verb.toUpperCase(Locale.ROOT)));
    }

    private void end(Turn turn, OwnTransaction transaction, boolean keep) throws SQLException, SqlFailure {
        if (keep && !transaction.isOver()) {
            transaction.flush();
            turn.kept = transaction.hasChanged();
            turns.round().finish();
        } else {
            turns.round().abandon();
        }
        turn.leaveRound();
        turn.ended = true;
    }

    private record Ran(List<SqlResult> results, @Nullable SqlFailure failure) {}

    /** Something that is done with the writer. */
    private interface Use<T> {
        T run(OwnTransaction transaction) throws SqlFailure, SQLException;
    }

    /** Waits for the write lock, replays the transaction if it was preempted, and continues it.
     *
     * @param sql the client's statement that {@code use} prepares or runs; null if there is none
     */
    private <T> T use(Turn turn, @Nullable String sql, Use<T> use) throws SqlFailure {
        turn.called();
        while (true) {
            turns.enter(turn);
            long begunNanos = System.nanoTime();
            T result = null;
            SqlFailure failure = null;
            try {
                result = fitsThisStack(turn, sql) ? runHere(turn, use) : runOnLargeStack(turn, use);
            } catch (SqlFailure e) {
                failure = e;
            } catch (SQLException e) {
                throw abort(turn, e);
            } catch (OwnRound.ReplayException e) {
                throw abort(turn, e.reason());
            } catch (RuntimeException | Error e) {
                throw broken(e); // want of memory, too, may have come anywhere within, and nobody else ends the use
            }
            SqlFailure told = turns.leave(turn, begunNanos, failure);
            if (told == null && result != null) {
                return result;
            }
            if (told != null && told.kind() != SqlFailure.Kind.ALONE) {
                turn.failed(told);
                throw told;
            }
        }
    }

    private boolean fitsThisStack(Turn turn, @Nullable String sql) throws SQLException {
        if (LargeStack.isCurrent()) {
            return true;
        }
        StackGuard stack = replica.writer().stack();
        if (!stack.isCurrent() && replica.own() == null) {
            stack.refresh();
        }
        OwnTransaction open = turn.transaction;
        return stack.isCurrent()
                && (sql == null || stack.isShallow(sql))
                && (open == null ? turn.transcript.allMatch(stack::isShallow) : !open.hasWrittenVirtualTable());
    }

    private <T> T runHere(Turn turn, Use<T> use) throws SqlFailure, SQLException {
        replica.writer().limits().setAccount(turn.transcript.account());
        return use.run(turn.transaction == null ? begun(turn) : turn.transaction);
    }

    private <T> T runOnLargeStack(Turn turn, Use<T> use) throws SqlFailure, SQLException {
        try {
            return LargeStack.call(() -> runHere(turn, use));
        } catch (SqlFailure | SQLException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("an undeclared exception", e); // a task can declare only one type
        }
    }

    /** Discards the open commit group after an error outside a client's statement, unless the storage itself has failed. */
    private SqlFailure abort(Turn turn, SQLException cause) {
        SqliteError error = SqliteError.of(cause);
        if (error.isStorageFailure()) {
            return broken(StorageException.of("using the writer", cause));
        }
        SqlFailure failure = SqlFailure.conflict(
                "the transaction was rolled back with its commit group (" + error.message() + "); retry it");
        turns.abort(turn, failure);
        return failure;
    }

    private SqlFailure broken(Throwable cause) {
        SqlFailure told = turns.broken();
        failures.accept(cause);
        return told;
    }

    /** Begins the transaction, for the first time or again, in the round that is open. */
    private OwnTransaction begun(Turn turn) throws SqlFailure, SQLException {
        OwnRound round = replica.own();
        if (round != null && round.isWithoutKeys() != turn.withoutKeys) {
            replica.undo(); // nobody finished anything in it
            round = null;
        }
        if (round == null) {
            round = replica.begin(millis.getAsLong(), turn.withoutKeys);
        }
        if (turn.alone) {
            round.becomeAlone();
        }
        Transcript transcript = turn.transcript;
        OwnTransaction transaction = round.begin(transcript.seed(), transcript.memory());
        if (round.size() > 0 || replica.position().sequence() != turn.readSequence) { // else it has read what is there
            try {
                transcript.repeat(transaction);
            } catch (SqlFailure e) {
                round.abandon(); // what was repeated by then must not go on without the rest
                throw e;
            }
        }
        turn.transaction = transaction;
        turn.readSequence = Turn.NOWHERE;
        return transaction;
    }
}
