package io.quorlite.internal.sql.write;

import io.quorlite.common.internal.HeapBudget;
import io.quorlite.internal.command.SqlStatement;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.OwnCommits;
import io.quorlite.internal.sql.common.ResultHash;
import io.quorlite.internal.sql.common.SeededRandom;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.TransactionRandom;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.StatementExecutor;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.jdbc.session.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The statements of a client's transaction, and a hash of the results that the client received. Used for optimistic
 * validation: if replaying the statements on a newer database state gives the same results, the transaction can
 * continue on that state and stay serializable. Not thread-safe.
 */
public final class TransactionTranscript {
    /** The maximum size of the recorded SQL strings and parameters. A larger transaction cannot be replayed. */
    private static final long BYTES_MAX =
            Math.max(2 * OpenCommitGroup.BYTES_MAX, Math.min(16 << 20, HeapBudget.bytes() / 16));

    private static final int STATEMENT_OVERHEAD_BYTES = 64;

    private record RecordedStatement(
            String sql, List<SqlValue> parameters, long timeMillis, boolean rowids, Request.Dates dates) {}

    private final long seed;
    private final TransactionRandom random;
    private final SessionState sessionState;
    private final SessionMemory.Account account;
    private final List<RecordedStatement> statements = new ArrayList<>();
    private final ResultHash resultHash = new ResultHash(0);
    private long bytes;
    private boolean rowids = true;
    private boolean guardDrops;
    private boolean mayAddFts5 = true;
    private Request.Dates dates = Request.Dates.NONE;
    private boolean recordsDates;
    private boolean utcDates;
    private OwnCommits ownCommits = OwnCommits.NONE;
    private int count;
    private boolean replayable = true;
    private volatile String preemption = "";

    /**
     * Creates an empty transcript with no memory limit. Its random numbers follow from {@code seed}, so it must not run
     * a client's statements.
     *
     * @param sessionState the session's {@code last_insert_rowid()} and {@code changes()} at the start
     */
    TransactionTranscript(long seed, SessionState sessionState) {
        this(seed, new TransactionRandom(new SeededRandom(seed)), sessionState, SessionMemory.unlimited());
    }

    /**
     * Creates an empty transcript.
     *
     * @param seeds a cryptographically secure source of random numbers
     * @param account charged for the transaction's statements and results
     */
    public TransactionTranscript(LongSupplier seeds, SessionState sessionState, SessionMemory.Account account) {
        this(seeds.getAsLong(), new TransactionRandom(seeds), sessionState, account);
    }

    private TransactionTranscript(
            long seed, TransactionRandom random, SessionState sessionState, SessionMemory.Account account) {
        this.random = random;
        this.account = account;
        this.seed = seed;
        this.sessionState = sessionState;
    }

    SessionMemory.Account account() {
        return account;
    }

    /** Returns the approximate heap size of the recorded statements. */
    public long heldBytes() {
        return replayable ? bytes : 0;
    }

    /** Returns the approximate size of all statements so far, with their parameters. */
    long bytes() {
        return bytes;
    }

    public void setOwnCommits(OwnCommits own) {
        ownCommits = own;
    }

    public OwnCommits ownCommits() {
        return ownCommits;
    }

    /** Returns the random number that identifies the transaction in the log, and seeds its replicated statements. */
    long seed() {
        return seed;
    }

    public TransactionRandom random() {
        return random;
    }

    public SessionState sessionState() {
        return sessionState;
    }

    /**
     * Sets whether the client receives {@link SqlResult#lastRowid} for the following statements. If not, rowids are
     * left out of the hash that validates a replay of this transaction, so a replay that assigns different rowids
     * causes no conflict.
     */
    public void setReturnRowids(boolean returnRowids) {
        rowids = returnRowids;
    }

    public boolean returnsRowids() {
        return rowids;
    }

    /**
     * Sets the way in which the client stores the dates of the following statements.
     *
     * @param recorded whether all members enforce a database's record of that form
     */
    public void setDates(Request.Dates client, boolean recorded) {
        dates = client;
        recordsDates = recorded;
    }

    public boolean recordsDates() {
        return recordsDates;
    }

    /** Checks a statement that is about to run against the database's form of dates. */
    public void admit(StatementExecutor executor, StatementTraits traits) throws SqlFailure {
        utcDates = executor.admit(traits, dates, recordsDates);
    }

    /** Returns whether the default form of dates applied to the last statement. */
    public boolean hasUtcDates() {
        return utcDates;
    }

    /** Sets whether the transaction runs with a {@link DropGuard}. Must be called before the first write. */
    public void setGuardDrops(boolean guard) {
        guardDrops = guard;
    }

    boolean guardsDrops() {
        return guardDrops;
    }

    /** Sets whether the transaction may add FTS5 tables. A replay keeps the value. */
    public void setMayAddFts5(boolean allowed) {
        mayAddFts5 = allowed;
    }

    boolean mayAddFts5() {
        return mayAddFts5;
    }

    /** Returns whether {@code test} holds for every SQL string that {@link #replay} would run. */
    boolean allMatch(Predicate<String> test) {
        for (RecordedStatement statement : statements) {
            if (!test.test(statement.sql)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether all statements are recorded, so that the transaction can be replayed. */
    boolean isReplayable() {
        return replayable;
    }

    /** Returns whether the transaction can still be replayed after statements of {@code moreBytes} bytes. */
    boolean staysReplayable(long moreBytes) {
        return replayable && bytes + moreBytes <= BYTES_MAX;
    }

    /**
     * Discards the recorded statements, and records no more. Used if a replay could have other effects than the first
     * run.
     */
    void forgoReplay() {
        replayable = false;
        statements.clear();
    }

    /**
     * Executes a statement, and records it with its result or SQL error. Other failures, such as a cancellation or an
     * exceeded limit, are not recorded: they change nothing and would not recur in a replay.
     */
    public SqlResult executeAndRecord(
            StatementExecutor executor, String sql, List<SqlValue> parameters, long timeMillis) throws SqlFailure {
        SqlResult result;
        try {
            // Look up the statement's traits on every execution, because the schema may have changed.
            StatementTraits traits = executor.traits(sql);
            admit(executor, traits);
            result = executor.execute(traits, parameters, timeMillis, count);
        } catch (SqlFailure failure) {
            if (failure.kind() == SqlFailure.Kind.STATEMENT
                    && !new SqliteError(failure.code(), "").isLimitOrMachineSpecific()) {
                add(new RecordedStatement(sql, parameters, timeMillis, rowids, dates));
                resultHash.ended(failure.code(), 0);
            }
            throw failure;
        }
        add(new RecordedStatement(sql, parameters, timeMillis, rowids, dates));
        if (result.rows() != null) {
            result.rows().rows().forEach(resultHash::row);
        }
        if (rowids) {
            resultHash.row(new @Nullable Object[] {result.lastRowid()});
        }
        resultHash.ended(0, result.changes());
        return result;
    }

    private void add(RecordedStatement statement) {
        bytes += STATEMENT_OVERHEAD_BYTES;
        for (SqlValue parameter : statement.parameters) {
            bytes += parameter.bytes();
        }
        if (statements.isEmpty() || !statement.sql.equals(statements.get(statements.size() - 1).sql)) {
            bytes += SqlStatement.textBytes(statement.sql);
        }
        count++;
        if (bytes > BYTES_MAX) {
            forgoReplay();
        } else if (replayable) {
            statements.add(statement);
        }
    }

    /** Records why the transaction lost the write lock, for the error of a failed replay. */
    void preempted(boolean byOwnThread) {
        preemption = ". It lost the write lock because "
                + (byOwnThread
                        ? "its thread used a second connection, as for REQUIRES_NEW or an ID table; if a retry fails too, use one transaction"
                        : "its client was idle for seconds while other writers waited");
    }

    /**
     * Replays all recorded statements.
     *
     * @param charged the account to which {@code executor} charges the result rows
     * @throws SqlFailure a conflict, if the results differ from the original ones
     */
    void replay(StatementExecutor executor, SessionMemory.Account charged) throws SqlFailure {
        if (!replayable && count > 0) {
            throw SqlFailure.conflict(
                    "the transaction was rolled back to let other writers run, and cannot be replayed because it is large or uses TEMP objects or connection settings; retry it"
                            + preemption);
        }
        TransactionTranscript replayed =
                new TransactionTranscript(seed, random, sessionState, SessionMemory.unlimited());
        for (RecordedStatement statement : statements) {
            replayed.setReturnRowids(statement.rowids);
            replayed.setDates(statement.dates, recordsDates);
            long usedBytes = charged.usedBytes();
            try {
                replayed.executeAndRecord(executor, statement.sql, statement.parameters, statement.timeMillis);
            } catch (SqlFailure failure) {
                switch (failure.kind()) {
                    case STATEMENT -> {
                        if (new SqliteError(failure.code(), "")
                                .isLimitOrMachineSpecific()) { // such an error did not occur in the statement's first
                            // run
                            throw SqlFailure.conflict("cannot replay the transaction: " + failure.getMessage());
                        }
                    }
                    case REFUSED, TOO_LARGE, ENDED ->
                        throw failure.code() == 0
                                ? changed()
                                : SqlFailure.conflict("cannot replay the transaction: "
                                        // report a conflict, because this error did not occur in the statement's first
                                        // run
                                        + failure.getMessage());
                    default -> throw failure;
                }
            } finally {
                // release the memory of the replayed rows, which are needed only for the hash
                charged.settle(usedBytes);
            }
        }
        if (replayed.resultHash.value() != resultHash.value()) {
            throw changed();
        }
        preemption = "";
    }

    private SqlFailure changed() {
        return SqlFailure.conflict(
                "serialization conflict: another transaction changed data that this transaction had read; retry it"
                        + preemption);
    }
}
