package io.quorlite.sql;

import io.quorlite.command.SqlStatement.Memory;
import io.quorlite.command.SqlValue;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.SqlTokens;
import io.quorlite.sqlite.ReadConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;

/**
 * One client's conversation with a database of this member. A transaction reads on a state of its own until its first write; then
 * its reads are checked against what is there, and it goes on with the writer. One thread at a time uses it, {@link #cancel}
 * excepted.
 */
final class SqlSession implements AutoCloseable {
    /** What may be a query. All else changes something, or is about the transaction. */
    private static final Set<String> READING = Set.of("SELECT", "VALUES", "WITH", "EXPLAIN", "PRAGMA");

    private static final Set<String> SAVEPOINT = Set.of("SAVEPOINT", "RELEASE", "ROLLBACK");

    private static final Set<String> IMMEDIATE = Set.of("IMMEDIATE", "EXCLUSIVE");

    private final SqlReaders readers;
    private final LeaderTransactions leader;
    private final ReadBarrier barrier;
    private final LongSupplier millis;
    private final LongSupplier seeds;

    private SessionMemory.Account account = SessionMemory.unlimited();
    private final ClientPace pace = new ClientPace();
    private Memory memory = new Memory(0, 0);
    private @Nullable Transcript transcript; // of the transaction that is open
    private @Nullable Savepoints savepoints; // where it did not begin by BEGIN
    private long readSequence = Turn.NOWHERE;
    private boolean readOnly;
    private boolean withoutKeys;
    private boolean whole;
    private String chargedSql = ""; // a batch holds its SQL string once
    private @Nullable ReadConnection<SqlReader> snapshot; // of the transaction that is open
    private final List<UnreadRows> unread = new ArrayList<>(); // on the snapshot
    private int queries; // of transactions that only read: each draws numbers of its own
    private final EndableWait waits = new EndableWait();
    private final Object asking = new Object();
    private @Nullable SqlReader asked; // runs a query for this session, or did last; guarded by asking
    private volatile @Nullable Turn turn;

    /**
     * @param barrier is asked before what a read sees is fixed
     * @param millis the wall clock
     * @param seeds numbers that nobody can guess to come twice
     */
    SqlSession(
            SqlReaders readers,
            LeaderTransactions leader,
            ReadBarrier barrier,
            LongSupplier millis,
            LongSupplier seeds) {
        this.readers = readers;
        this.leader = leader;
        this.barrier = barrier;
        this.millis = millis;
        this.seeds = seeds;
    }

    /** Sets the account that statements are charged to. The caller settles it after each call. */
    void setAccount(SessionMemory.Account charged) {
        account = charged;
    }

    /** Returns about how much heap the open transaction takes. */
    long heldBytes() {
        return transcript == null ? 0 : transcript.heldBytes();
    }

    boolean inTransaction() {
        return transcript != null;
    }

    /** From now on a write is refused, or is not any more. Not while a transaction is open. */
    void setReadOnly(boolean only) {
        readOnly = only;
    }

    /** From now on foreign keys are neither checked nor followed, or are again. Not while a transaction is open. */
    void setWithoutKeys(boolean without) {
        withoutKeys = without;
    }

    /** Whether transactions read answers to their end from now on, as their client sees them when they are over. */
    void readWhole(boolean atOnce) {
        whole = atOnce;
    }

    /** Whether the client is told of the rows that it inserts in the transaction that is open. It is, until this says no. */
    void tellRowids(boolean told) {
        if (transcript != null) {
            transcript.tellRowids(told);
        }
    }

    boolean tellsRowids() {
        return transcript == null || transcript.tellsRowids();
    }

    private void requireWritable() throws SqlFailure {
        if (readOnly) {
            throw SqlFailure.ofStatement(
                    SQLiteErrorCode.SQLITE_READONLY.code, "attempt to write in a transaction that only reads");
        }
        waits.run(barrier::awaitWritable);
    }

    /** What a statement wants and gives, without running it. */
    Description describe(String sql) throws SqlFailure {
        Turn writing = turn;
        if (writing != null) {
            return leader.describe(writing, sql);
        }
        Transcript open = transcript;
        if (open != null) {
            return snapshot(open).reader().describe(sql);
        }
        waits.run(barrier::await);
        ReadConnection<SqlReader> taken = take(new Transcript(0, memory, account));
        try {
            return taken.reader().describe(sql);
        } finally {
            giveBack(taken);
        }
    }

    /**
     * Runs one statement with one set of parameters after the other, outside of a transaction as one.
     *
     * @throws SqlFailure if one failed; {@link #inTransaction} says whether a transaction goes on
     */
    List<SqlResult> execute(String sql, List<List<SqlValue>> parameterSets) throws SqlFailure {
        List<String> first = SqlTokens.first(sql, 1);
        String verb = first.isEmpty() ? "" : first.get(0).toUpperCase(Locale.ROOT);
        switch (verb) {
            case "BEGIN" ->
                begin(SqlTokens.first(sql, 2).stream()
                        .anyMatch(word -> IMMEDIATE.contains(word.toUpperCase(Locale.ROOT))));
            case "COMMIT", "END" -> {
                requireTransaction("commit");
                commit();
            }
            case "ROLLBACK" -> {
                if (SqlTokens.first(sql, 3).stream().anyMatch("TO"::equalsIgnoreCase)) {
                    return run(sql, verb, parameterSets);
                }
                requireTransaction("rollback");
                rollback();
            }
            default -> {
                return run(sql, verb, parameterSets);
            }
        }
        return nothing();
    }

    private void requireTransaction(String end) throws SqlFailure {
        if (transcript == null) {
            throw SqlFailure.ofStatement(
                    SQLiteErrorCode.SQLITE_ERROR.code, "cannot " + end + " - no transaction is active");
        }
    }

    private List<SqlResult> nothing() {
        return List.of(new SqlResult(null, 0, memory.lastRowid()));
    }

    private List<SqlResult> run(String sql, String verb, List<List<SqlValue>> parameterSets) throws SqlFailure {
        Transcript open = transcript;
        if (open == null) {
            return verb.equals("SAVEPOINT") ? beginWith(sql, parameterSets) : single(sql, verb, parameterSets);
        }
        if (!readOnly && !SAVEPOINT.contains(verb)) {
            chargeStatement(sql, parameterSets);
        }
        List<SqlResult> results = run(open, sql, verb, parameterSets);
        if (savepoints != null && SAVEPOINT.contains(verb) && savepoints.end(verb, sql)) {
            commit();
        }
        return results;
    }

    /** A transaction that may write remembers its statements, in order to replay them. */
    private void chargeStatement(String sql, List<List<SqlValue>> parameterSets) throws SqlFailure {
        long bytes = sql.equals(chargedSql) ? 0 : sql.length();
        for (List<SqlValue> parameters : parameterSets) {
            for (SqlValue parameter : parameters) {
                bytes += parameter.bytes();
            }
        }
        try {
            account.charge(bytes);
        } catch (SessionMemory.LimitException e) {
            throw e.failure();
        }
        chargedSql = sql;
    }

    private static boolean mayRead(String verb) {
        return verb.isEmpty() || READING.contains(verb);
    }

    private List<SqlResult> beginWith(String savepoint, List<List<SqlValue>> parameterSets) throws SqlFailure {
        begin(false);
        savepoints = new Savepoints();
        boolean done = false;
        try {
            List<SqlResult> results = run(savepoint, "SAVEPOINT", parameterSets);
            done = true;
            return results;
        } finally {
            if (!done) {
                forget();
            }
        }
    }

    private List<SqlResult> run(Transcript open, String sql, String verb, List<List<SqlValue>> parameterSets)
            throws SqlFailure {
        try {
            Turn writing = turn;
            if (writing == null && snapshot == null && !readOnly && !mayRead(verb) && !SAVEPOINT.contains(verb)) {
                writing = write(open); // a state to read would be asked for in vain
            }
            if (writing == null) {
                SqlReader reader = snapshot(open).reader();
                StatementTraits traits = reader.traits(sql);
                switch (traits.role()) {
                    case NOTHING -> {
                        return nothing();
                    }
                    case QUERY, SAVEPOINT -> {
                        return read(open, reader, sql, traits, parameterSets);
                    }
                    default -> writing = write(open);
                }
            }
            return leader.execute(writing, sql, parameterSets);
        } catch (SqlFailure failure) {
            Turn writing = turn;
            if (writing != null && leader.isOver(writing)) { // a constraint may have ended it
                memory = writing.memory();
                forget();
            } else if (endsTransaction(failure)) {
                forget();
            }
            throw failure;
        }
    }

    private static boolean endsTransaction(SqlFailure failure) {
        return switch (failure.kind()) {
            case CONFLICT, ENDED, OUTCOME_UNKNOWN, UNAVAILABLE -> true;
            default -> false;
        };
    }

    private List<SqlResult> read(
            Transcript open, SqlReader reader, String sql, StatementTraits traits, List<List<SqlValue>> parameterSets)
            throws SqlFailure {
        return readOnly && !whole && traits.role() == StatementTraits.Role.QUERY
                ? query(reader, traits, parameterSets)
                : ask(open, reader, sql, traits, parameterSets);
    }

    private List<SqlResult> ask(
            Transcript open, SqlReader reader, String sql, StatementTraits traits, List<List<SqlValue>> parameterSets)
            throws SqlFailure {
        List<SqlResult> results = new ArrayList<>(parameterSets.size());
        for (List<SqlValue> parameters : parameterSets) {
            results.add(open.ask(reader, sql, parameters, millis.getAsLong()));
            if (traits.role() == StatementTraits.Role.SAVEPOINT) {
                readSequence = Turn.NOWHERE; // the writer has to have that savepoint, too
            }
        }
        return results;
    }

    /** In a transaction that only reads nothing has to be asked again, so that no answer has to be kept. */
    private List<SqlResult> query(SqlReader reader, StatementTraits traits, List<List<SqlValue>> parameterSets)
            throws SqlFailure {
        List<SqlResult> results = new ArrayList<>(parameterSets.size());
        for (List<SqlValue> parameters : parameterSets) {
            SqlRows rows = reader.query(traits, parameters, millis.getAsLong(), queries++);
            results.add(new SqlResult(rows, 0, memory.lastRowid()));
            if (rows != null && rows.unread() != null) {
                unread.removeIf(UnreadRows::isClosed);
                unread.add(rows.unread());
            }
        }
        return results;
    }

    /** The next rows of an answer that had more. */
    List<@Nullable Object[]> read(UnreadRows rows, int rowsMax, long bytesMax) throws SqlFailure {
        SqlReader before = ask(rows.reader());
        try {
            return rows.reader().onSafeStack(rows.sql(), () -> rows.read(rowsMax, bytesMax));
        } finally {
            ask(before);
        }
    }

    private ReadConnection<SqlReader> snapshot(Transcript open) throws SqlFailure {
        ReadConnection<SqlReader> taken = snapshot;
        if (taken == null) {
            waits.run(barrier::await);
            taken = take(open);
            snapshot = taken;
            readSequence = taken.reader().sequence();
        }
        return taken;
    }

    private ReadConnection<SqlReader> take(Transcript asking) throws SqlFailure {
        ReadConnection<SqlReader> taken = readers.take();
        taken.reader().lendTo(asking.seed(), asking.memory());
        taken.reader().limits().setAccount(account);
        ask(taken.reader());
        return taken;
    }

    private void giveBack(ReadConnection<SqlReader> taken) {
        ask(null);
        readers.giveBack(taken);
    }

    /** Who cancels ends the query of {@code reader}, and never that of whoever has the former one now. Returns that. */
    private @Nullable SqlReader ask(@Nullable SqlReader reader) {
        synchronized (asking) {
            SqlReader before = asked;
            asked = reader;
            return before;
        }
    }

    /** The first write: what was read so far is checked when the turn comes. */
    private Turn write(Transcript open) throws SqlFailure {
        requireWritable();
        Turn taken = turn(open);
        taken.follow(pace);
        taken.readSequence = readSequence;
        turn = taken;
        endSnapshot();
        return taken;
    }

    private Turn turn(Transcript asking) {
        Turn taken = leader.turn(asking, withoutKeys);
        taken.barrier = () -> waits.run(barrier::await);
        return taken;
    }

    private void endSnapshot() throws SqlFailure {
        ReadConnection<SqlReader> taken = snapshot;
        if (taken != null) {
            snapshot = null;
            unread.forEach(UnreadRows::close);
            unread.clear();
            giveBack(taken);
        }
    }

    private List<SqlResult> single(String sql, String verb, List<List<SqlValue>> parameterSets) throws SqlFailure {
        Transcript only = new Transcript(seeds.getAsLong(), memory, account);
        if (mayRead(verb)) {
            waits.run(barrier::await);
            List<SqlResult> answer = answer(only, sql, parameterSets);
            if (answer != null) {
                return answer;
            }
        }
        requireWritable();
        Turn writing = turn(only);
        turn = writing;
        try {
            return leader.executeAndCommit(writing, sql, parameterSets);
        } finally {
            memory = writing.memory();
            turn = null;
        }
    }

    /** What a query gives outside of a transaction; null for something that is none. */
    private @Nullable List<SqlResult> answer(Transcript only, String sql, List<List<SqlValue>> parameterSets)
            throws SqlFailure {
        ReadConnection<SqlReader> taken = take(only);
        UnreadRows rest = null;
        boolean kept = false;
        try {
            StatementTraits traits = taken.reader().traits(sql);
            if (traits.role() == StatementTraits.Role.NOTHING) {
                return nothing();
            }
            if (traits.role() != StatementTraits.Role.QUERY) {
                return null;
            }
            if (parameterSets.size() != 1) {
                return ask(only, taken.reader(), sql, traits, parameterSets);
            }
            SqlRows rows = taken.reader().query(traits, parameterSets.get(0), millis.getAsLong(), 0);
            rest = rows == null ? null : rows.unread();
            if (rest != null) {
                rest.whenClosed(readers.keep(taken));
                kept = true;
            }
            return List.of(new SqlResult(rows, 0, memory.lastRowid()));
        } finally {
            if (kept) {
                ask(null);
            } else {
                if (rest != null) {
                    rest.close();
                }
                giveBack(taken);
            }
        }
    }

    /** @param immediate waits for the writer at once: it may wait long, and meets no conflict later */
    void begin(boolean immediate) throws SqlFailure {
        if (transcript != null) {
            throw SqlFailure.ofStatement(1, "cannot start a transaction within a transaction");
        }
        Transcript open = new Transcript(seeds.getAsLong(), memory, account);
        transcript = open;
        readSequence = Turn.NOWHERE;
        if (immediate) {
            try {
                Turn writing = write(open);
                writing.mayThink(Turn.THINKING_NANOS_MAX);
                leader.begin(writing);
            } catch (SqlFailure failure) {
                forget();
                throw failure;
            }
        }
    }

    /**
     * Keeps what the transaction did; nothing to do where there is none.
     *
     * @throws SqlFailure a conflict: nothing was kept; or the outcome is unknown
     */
    void commit() throws SqlFailure {
        Turn writing = turn;
        try {
            if (writing != null) {
                leader.commit(writing);
                memory = writing.memory();
            }
        } finally {
            forget();
        }
    }

    /**
     * Keeps nothing of the transaction; nothing to do where there is none.
     *
     * @throws SqlFailure a conflict: it had read what was lost afterwards
     */
    void rollback() throws SqlFailure {
        Turn writing = turn;
        try {
            if (writing != null) {
                leader.rollback(writing);
            }
        } finally {
            forget();
        }
    }

    private void forget() throws SqlFailure {
        transcript = null;
        savepoints = null;
        chargedSql = "";
        turn = null;
        endSnapshot();
    }

    /** Ends the statement that another thread runs or waits for here; its transaction goes on without it. */
    void cancel() {
        Turn writing = turn;
        waits.end();
        synchronized (asking) {
            if (asked != null) {
                asked.interrupt();
            }
        }
        if (writing != null) {
            leader.cancel(writing);
        }
    }

    /** Keeps nothing of what is open, and waits for nobody: whoever was here does not hear what became of what was read. */
    @Override
    public void close() throws SqlFailure {
        Turn writing = turn;
        if (writing != null) {
            leader.abandon(writing);
        }
        forget();
    }
}
