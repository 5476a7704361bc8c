package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.internal.sql.pages.FileImage;
import io.quorlite.internal.sql.statement.DatabaseDates;
import io.quorlite.internal.sql.statement.Fts5Guard;
import io.quorlite.internal.sql.statement.Fts5Tables;
import io.quorlite.internal.sql.statement.ReservedNames;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SchemaCheck;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.StatementExecutor;
import io.quorlite.internal.sql.statement.StatementOutcome;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.internal.sql.statement.StatementTraits.Role;
import io.quorlite.internal.sql.statement.StatementTraits.Rowid;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A client's transaction as it runs on the leader's write connection, inside a savepoint of its commit group's SQLite
 * transaction. Not thread-safe.
 */
public final class LeaderTransaction implements StatementExecutor {
    /**
     * An internal SAVEPOINT statement, run only for its side effect: virtual tables such as FTS5 write their buffered
     * rows at each savepoint. It needs no RELEASE, because releasing the enclosing savepoint of the client's
     * transaction releases it too.
     */
    private static final StatementTraits FLUSH =
            StatementTraits.of(Role.SAVEPOINT, "SAVEPOINT " + ReservedNames.PREFIX + "_flush");

    /** The reason why statements are running. */
    private enum Mode {
        /** The client is waiting for the results. */
        FIRST_RUN,
        /**
         * The transaction is joining the commit group, so its earlier statements are replayed, and their results are
         * compared with those that the client received.
         */
        VALIDATION,
        /**
         * SQLite rolled back the commit group, and the transaction's effects are restored. These statements cannot be
         * cancelled.
         */
        RESTORATION
    }

    private final SqlWriter writer;
    private final OpenCommitGroup group;
    private final TransactionTranscript transcript;
    private final ForeignKeySwitch foreignKeys;
    private final LiquibaseGuard liquibaseGuard;

    private DateRecording dates;
    private Mode mode = Mode.FIRST_RUN;
    private @Nullable DropGuard dropGuard;
    private @Nullable StatisticsChange statistics; // null until a statement may change the query planner's statistics
    private SessionState sessionState;
    private int writes;
    private boolean changed;
    private boolean changedSchema;
    private boolean rolledBack;
    private boolean wroteVirtualTable;

    /** The schema's version number before the client first edited the schema directly; null if it has not. */
    private @Nullable Long versionBeforeEdit;

    LeaderTransaction(SqlWriter writer, OpenCommitGroup group, TransactionTranscript transcript) {
        this.writer = writer;
        this.group = group;
        this.transcript = transcript;
        this.foreignKeys = new ForeignKeySwitch(writer, group, transcript.guardsDrops());
        this.liquibaseGuard = new LiquibaseGuard(writer);
        this.sessionState = transcript.sessionState();
        this.dates = newDateRecording();
    }

    private DateRecording newDateRecording() {
        return new DateRecording(writer, transcript.recordsDates(), group.isForeignKeysOff());
    }

    /** Opens the transaction's savepoint. */
    void begin() throws SQLException {
        writer.savepoint();
        writer.context()
                .setDataVersion(transcript.ownCommits().dataVersion(group.base().sequence()));
        dropGuard = transcript.guardsDrops() && group.enforcesForeignKeys() ? new DropGuard(writer) : null;
        foreignKeys.reset();
        dates = newDateRecording();
        liquibaseGuard.reset();
        statistics = null;
        sessionState = transcript.sessionState();
        writes = 0;
    }

    /**
     * Replays the statements that the client has run so far.
     *
     * @throws SqlFailure a conflict, if the results differ from the original ones
     */
    void validate() throws SqlFailure {
        mode = Mode.VALIDATION;
        transcript.replay(this, transcript.account());
        mode = Mode.FIRST_RUN;
    }

    /** Begins the transaction again after SQLite has rolled it back, and replays it. */
    void restore() throws SQLException, SqlFailure {
        begin();
        mode = Mode.RESTORATION;
        transcript.replay(this, writer.limits().account());
        mode = Mode.FIRST_RUN;
    }

    TransactionTranscript transcript() {
        return transcript;
    }

    @Override
    public StatementTraits traits(String sql) throws SqlFailure {
        return writer.traits(sql);
    }

    @Override
    public boolean admit(StatementTraits traits, Request.Dates client, boolean finalized) throws SqlFailure {
        if (rolledBack) {
            throw SqlFailure.ended();
        }
        try {
            return dates.admit(traits, client) == DatabaseDates.Form.UTC;
        } catch (SQLException e) {
            throw undoStatement(SqliteError.of(e).failure());
        }
    }

    /** Returns the values of {@code last_insert_rowid()} and {@code changes()} for the session's next statement. */
    SessionState sessionState() {
        return sessionState;
    }

    /** Returns whether a failed statement, such as one with {@code OR ROLLBACK}, has rolled back this transaction. */
    boolean isRolledBack() {
        return rolledBack;
    }

    /** Returns whether the transaction has changes to commit. */
    boolean hasChanged() {
        return changed;
    }

    /**
     * Returns whether the transaction may have changed the schema, so that a rollback invalidates cached statements.
     */
    boolean hasChangedSchema() {
        return changedSchema;
    }

    /** Returns whether a virtual table may have buffered rows, which any later statement can make it write. */
    boolean hasWrittenVirtualTable() {
        return wroteVirtualTable;
    }

    /** Returns the approximate size of the transaction's statements and parameters. */
    long bytes() {
        return transcript.bytes();
    }

    Description describe(String sql) throws SqlFailure {
        return writer.describe(sql);
    }

    /**
     * Runs a statement.
     *
     * @throws SqlFailure if the statement fails; the transaction continues without it unless {@link #isRolledBack} is
     *     true
     */
    @Override
    public SqlResult execute(StatementTraits traits, List<SqlValue> parameters, long nowMillis, int ordinal)
            throws SqlFailure {
        if (rolledBack) {
            throw SqlFailure.ended(); // no savepoint is left, so a new statement could not be rolled back
        }
        if (traits.role() == Role.NOTHING || dates.skips(traits)) {
            return new SqlResult(null, 0, sessionState.lastRowid());
        }
        if (traits.role() == Role.VACUUM) {
            execute(writer.traits(StatementTraits.INCREMENTAL_VACUUM), List.of(), nowMillis, ordinal);
            return new SqlResult(null, 0, sessionState.lastRowid());
        }
        List<SqlValue> bound = writer.bindable(traits, parameters);
        boolean isQuery = traits.role() == Role.QUERY;
        try {
            if (!isQuery) {
                beforeChange(traits);
            }
            return isQuery ? query(traits, bound, nowMillis, ordinal) : change(traits, bound, nowMillis);
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            SqlFailure limit = writer.limits().explain(error);
            SqlFailure failure = limit != null ? limit : error.isInterrupt() ? SqlFailure.cancelled() : error.failure();
            boolean intact = isQuery && !(e instanceof StatementLimits.CutOffException);
            throw intact && !writer.restartIfRolledBack() ? failure : undoStatement(failure);
        } catch (SessionMemory.LimitException e) {
            throw isQuery ? e.failure() : undoStatement(e.failure());
        }
    }

    private void beforeChange(StatementTraits traits) throws SQLException, SqlFailure {
        if (statistics == null && traits.changesStatistics()) {
            statistics = new StatisticsChange(writer);
        }
        foreignKeys.beforeChange(traits);
        liquibaseGuard.beforeChange(traits);
        if (!group.enforcesForeignKeys()) {
            dropGuard = null;
        }
        if (dropGuard != null) {
            dropGuard.beforeChange(traits);
        }
        DatabaseDates.Form assigned = DatabaseDates.assignedBy(traits);
        if (assigned != null) {
            change(assigned.dropOther(), List.of(), group.timeMillis());
        }
    }

    /**
     * Removes the effects of a statement that ended in an unknown state, by replaying the commit group without it. If
     * this transaction cannot be replayed, it is rolled back, as SQLite would do. Returns the failure to report to the
     * client.
     */
    private SqlFailure undoStatement(SqlFailure failure) {
        if (mode == Mode.RESTORATION) {
            rolledBack = true;
            return SqlFailure.ended();
        }
        rolledBack |= mode == Mode.VALIDATION || !transcript.isReplayable();
        group.rebuild();
        // If the group is being discarded, the rebuild was skipped, and SQLite may have no open transaction. Report a
        // cancellation in that case, so that the caller runs no further statement.
        return writer.isDiscarding() ? SqlFailure.cancelled() : failure;
    }

    /**
     * Completes the transaction's writes. Makes virtual tables write their buffered rows, because an error during a
     * later transaction or the group's commit would affect other clients too. Checks the schema if the client has
     * edited it directly, and records the form of a new database's dates.
     *
     * @throws SqlFailure if writing the buffered rows or the schema check fails, or if the {@link DropGuard},
     *     {@link LiquibaseGuard} or {@link ForeignKeySwitch} rejects the commit; the caller must roll this transaction
     *     back
     */
    void flush() throws SqlFailure {
        try {
            if (dropGuard != null) {
                dropGuard.beforeCommit();
            }
            foreignKeys.requireValidKeys(this);
            liquibaseGuard.beforeCommit();
            if (wroteVirtualTable && changed) {
                change(FLUSH, List.of(), group.timeMillis());
            }
            publishStatistics();
            if (versionBeforeEdit != null) {
                writer.finishSchemaEdit(Math.max(versionBeforeEdit, writer.schemaVersion()));
            }
            DatabaseDates.Form form = dates.pending();
            if (changed && form != DatabaseDates.Form.NONE && group.replacement() == null) {
                change(form.create(), List.of(), group.timeMillis());
            }
        } catch (SQLException e) {
            rolledBack = true;
            throw undoStatement(SqliteError.of(e).failure());
        }
    }

    private void publishStatistics() throws SQLException {
        if (statistics != null && statistics.publish()) {
            changedSchema = true;
        }
    }

    /** Replaces the whole database with a compacted copy. The transaction must be empty, and must be committed next. */
    void vacuum(Path temporary) throws SqlFailure {
        try {
            writer.rollback();
            writer.setInterruptible(true);
            try {
                Files.deleteIfExists(temporary);
                writer.vacuumInto(temporary);
                replaceDatabase(FileImage.open(temporary, Files.size(temporary)));
            } finally {
                writer.setInterruptible(false);
                if (FileModes.POSIX) { // on Windows, the next VACUUM or start deletes the file, which is still open
                    Files.deleteIfExists(temporary);
                }
            }
            writer.begin(!group.enforcesForeignKeys());
            begin();
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            rolledBack = true;
            SqlFailure limit = writer.limits().explain(error);
            throw undoStatement(limit != null ? limit : error.isInterrupt() ? SqlFailure.cancelled() : error.failure());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Replaces the whole database with {@code image}, which the commit group then owns. The transaction must be empty,
     * and must be committed next.
     */
    void replaceDatabase(FileImage image) {
        group.replaceDatabase(image);
        changed = true;
    }

    /** Makes the commit of this transaction replicate a group, even if no statement has changed anything. */
    void markChanged() {
        changed = true;
    }

    private SqlResult query(StatementTraits traits, List<SqlValue> parameters, long nowMillis, int ordinal)
            throws SQLException, SqlFailure {
        writer.restoreSessionState(traits.readsSessionState() ? sessionState : null);
        writer.context().setForQuery(nowMillis, transcript.random().ofQuery(ordinal));
        RowSink.Buffer resultRows = new RowSink.Buffer(writer.limits().account());
        beginStatement(traits);
        try {
            writer.run(traits.sql(), parameters, resultRows);
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            if (error.isMachineSpecific()) {
                throw e;
            }
            throw Objects.requireNonNullElseGet(writer.limits().explain(error), error::failure);
        } finally {
            endStatement();
        }
        if (resultRows.isTooLarge()) {
            throw RowSink.Buffer.tooLarge();
        }
        return new SqlResult(resultRows.rows(), 0, sessionState.lastRowid());
    }

    private void beginStatement(StatementTraits traits) throws SQLException, SqlFailure {
        if (mode == Mode.RESTORATION) {
            writer.deadline().beginReplay();
        } else {
            boolean fullText = (wroteVirtualTable || traits.writesVirtualTable()) && writer.hasFts4Tables();
            writer.limits().begin(fullText ? traits.demand().withFullSizeLimit() : traits.demand());
            writer.setInterruptible(true);
        }
    }

    private void endStatement() throws SQLException {
        writer.setInterruptible(false);
        writer.limits().end();
    }

    private SqlResult change(StatementTraits traits, List<SqlValue> parameters, long nowMillis)
            throws SQLException, SqlFailure {
        if ((traits.writesVirtualTable() || traits.createsVirtualTable())
                && writer.extensions().hasLibraries()) {
            // An extension's table may ignore savepoints, and would then commit the rows of a rolled-back transaction.
            group.makeExclusive();
        }
        if (traits.defersConstraints()) {
            group.makeExclusive(); // a violated deferred constraint would fail the whole group
        }
        Fts5Tables fts5Before = restrictFts5(traits);
        if (traits.editsSchema() && versionBeforeEdit == null) {
            versionBeforeEdit = writer.schemaVersion();
        }
        // Tolerate the page sizes that earlier releases accepted, so that a client can lower them one by one.
        Set<String> largePages =
                traits.configuresFullText() ? Fts5Guard.tablesWithLargePages(writer.connection()) : null;
        RowSink.Buffer resultRows = new RowSink.Buffer(writer.limits().account());
        StatementOutcome outcome = run(traits, parameters, nowMillis, resultRows);
        SqliteError error = outcome.error();
        SqlFailure limit = error == null ? null : writer.limits().explain(error);
        if (limit != null || resultRows.isTooLarge()) {
            throw undoStatement(limit != null ? limit : RowSink.Buffer.tooLarge());
        }
        SessionState after = traits.countsChanges() ? after(traits, outcome) : sessionState;
        if (error != null && outcome.undidAll()) {
            rolledBack = true;
            sessionState = after;
            throw undoStatement(error.failure());
        }
        try {
            if (fts5Before != null) {
                fts5Before.rejectAdditions(writer.connection());
            }
            if (largePages != null) {
                Fts5Guard.rejectLargePages(writer.connection(), largePages);
            }
        } catch (SqlFailure unsafe) {
            throw undoStatement(unsafe);
        }
        sessionState = after;
        noteEffects(traits, error == null);
        if (error != null) {
            throw dropGuard == null ? error.failure() : dropGuard.explain(traits, error.failure());
        }
        return new SqlResult(
                resultRows.rows(), outcome.changes(), sessionState.lastRowid(), traits.rowid() != Rowid.STAYS);
    }

    /**
     * Returns the FTS5 tables to which a statement must add none, or null if the statement needs no such check. A
     * transaction that finds an FTS5 table in its first run may add others until it ends, so a migration can drop and
     * recreate the only one. A replay keeps that decision, but is checked too, because it can have other effects: a
     * {@code CREATE ... IF NOT EXISTS} that did nothing may now create its table.
     */
    private @Nullable Fts5Tables restrictFts5(StatementTraits traits) throws SQLException, SqlFailure {
        if (transcript.mayAddFts5()
                || !(traits.changesSchema() || traits.editsSchema() || traits.createsVirtualTable())) {
            return null;
        }
        Fts5Tables tables = Fts5Tables.read(writer.connection());
        if (mode == Mode.FIRST_RUN && tables.exist()) {
            transcript.setMayAddFts5(true);
            return null;
        }
        Fts5Tables.rejectCreation(traits);
        return tables;
    }

    private StatementOutcome run(StatementTraits traits, List<SqlValue> parameters, long nowMillis, RowSink sink)
            throws SQLException, SqlFailure {
        writer.restoreSessionState(traits.readsSessionState() || traits.rowid() == Rowid.DEPENDS ? sessionState : null);
        beginStatement(traits); // a statement that does not start takes no random numbers
        writer.context()
                .setForWrite(nowMillis, transcript.random().ofWrite(writes++), traits.clockFreeFunctions(), false);
        try {
            return writer.write(traits.sql(), parameters, sink, traits.countsChanges());
        } finally {
            endStatement();
        }
    }

    private SessionState after(StatementTraits traits, StatementOutcome outcome) throws SQLException {
        boolean sameRowid = traits.rowid() == Rowid.STAYS || outcome.changes() == 0;
        return new SessionState(
                sameRowid ? sessionState.lastRowid() : writer.lastRowid(),
                outcome.changes(),
                sessionState.totalChanges() + writer.changesWithTriggers());
    }

    private void noteEffects(StatementTraits traits, boolean succeeded) throws SQLException, SqlFailure {
        wroteVirtualTable |= traits.writesVirtualTable();
        changed |= traits.role() == Role.WRITE && (succeeded || traits.mayFailHalfway());
        foreignKeys.afterChange(traits, succeeded, changed);
        if (succeeded) {
            dates.afterChange(traits);
        }
        if (traits.role() == Role.SETTING && succeeded) {
            writer.settingChanged(traits.sql());
        }
        if (traits.createsVirtualTable() && succeeded) {
            // SQLite reports a ROLLBACK TO to a new virtual table only after the table has seen a savepoint. A
            // full-text
            // table would otherwise keep its buffered rows, and fail every later statement of the commit group.
            writer.savepoint();
            writer.release();
        }
        if (traits.analyzes()) {
            publishStatistics(); // publish now, so that a rollback also unloads the new statistics
        }
        if (traits.changesSchema()
                || traits.editsSchema()
                || traits.role() == Role.SAVEPOINT) { // ROLLBACK TO may have undone a schema change
            writer.schemaChanged();
            changedSchema = true;
        }
        if (traits.editsSchema()) {
            try {
                SchemaCheck.requireSafe(writer.connection());
            } catch (SqlFailure unsafe) {
                throw undoStatement(unsafe);
            }
        }
    }
}
