package io.quorlite.internal.sql.write;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.DatabaseForeignKeys;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.StatementExecutor;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.internal.sql.statement.StatementTraits.Role;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;

/**
 * Handles one transaction's assignments of the {@link DatabaseForeignKeys} setting. Not thread-safe.
 *
 * <p>SQLite cannot change the enforcement inside a transaction. If the client turns the setting off before its first
 * write, the SQLite transaction is therefore restarted. A transaction that turns the setting on can commit only if all
 * foreign keys hold.
 */
final class ForeignKeySwitch {
    private static final String MISSING_PARENT = """
            SELECT t.name, k."table" FROM main.sqlite_schema t, pragma_foreign_key_list(t.name, 'main') k
            WHERE t.type = 'table' AND NOT EXISTS(
                SELECT 1 FROM main.sqlite_schema p WHERE p.type = 'table' AND p.name = k."table" COLLATE NOCASE)
            LIMIT 1""";

    private static final String VIOLATION = "SELECT \"table\", parent FROM pragma_foreign_key_check LIMIT 1";

    /**
     * The maximum number of savepoint statements that are recorded to be run again after a restart. A transaction with
     * more is no longer restarted to turn foreign keys off.
     */
    private static final int SAVEPOINTS_MAX = 64;

    private final SqlWriter writer;
    private final OpenCommitGroup group;
    private final boolean followsDatabase;

    /**
     * The savepoint statements that ran before the transaction's first write. They run again if the transaction is
     * restarted to turn foreign keys off.
     */
    private final List<String> savepoints = new ArrayList<>();

    private boolean restartable = true;
    private boolean wasOff;

    /** @param followsDatabase whether the connection has no foreign key setting of its own */
    ForeignKeySwitch(SqlWriter writer, OpenCommitGroup group, boolean followsDatabase) {
        this.writer = writer;
        this.group = group;
        this.followsDatabase = followsDatabase;
    }

    /** Prepares for a statement that is about to run and is not a query. */
    void beforeChange(StatementTraits traits) throws SQLException, SqlFailure {
        if (DatabaseForeignKeys.turnsOn(traits) && writer.isDatabaseForeignKeysOff()) {
            group.makeExclusive(); // so that another client's failure cannot cause a replay of the foreign key check
            wasOff = true;
        } else if (DatabaseForeignKeys.turnsOff(traits)
                && followsDatabase
                && restartable
                && group.enforcesForeignKeys()) {
            group.makeExclusive();
            group.restart(false);
            wasOff = true;
            writer.savepoint();
            for (String sql : savepoints) {
                writer.run(sql, List.of(), RowSink.DISCARD);
            }
        }
    }

    /**
     * Records a statement that has run, in case the transaction is later restarted to turn foreign keys off.
     *
     * @param changed whether the transaction now has changes, which a restart would lose
     */
    void afterChange(StatementTraits traits, boolean succeeded, boolean changed) {
        restartable &= !changed && savepoints.size() < SAVEPOINTS_MAX;
        if (restartable && succeeded && traits.role() == Role.SAVEPOINT) {
            savepoints.add(traits.sql());
        }
    }

    /** Clears the recorded savepoint statements, because the transaction is about to be replayed. */
    void reset() {
        savepoints.clear();
    }

    /**
     * Throws if the transaction has switched the database's foreign key enforcement from off to on, and the data
     * violates a foreign key.
     */
    void requireValidKeys(StatementExecutor transaction) throws SQLException, SqlFailure {
        if (!wasOff || writer.isDatabaseForeignKeysOff()) {
            return;
        }
        for (@Nullable Object[] key : rows(transaction, MISSING_PARENT)) {
            throw violated("table " + key[0] + " references the table " + key[1] + ", which does not exist. Create "
                    + key[1] + ", or rebuild " + key[0] + " with the right reference");
        }
        for (@Nullable Object[] key : rows(transaction, VIOLATION)) {
            throw violated("rows of " + key[0] + " reference rows of " + key[1]
                    + " that do not exist. List them with PRAGMA foreign_key_check, and fix or delete them");
        }
    }

    private List<@Nullable Object[]> rows(StatementExecutor transaction, String query) throws SqlFailure {
        StatementTraits traits = StatementTraits.of(Role.QUERY, query);
        return Objects.requireNonNull(transaction
                        .execute(traits, List.of(), group.timeMillis(), 0)
                        .rows())
                .rows();
    }

    private static SqlFailure violated(String reason) {
        return SqlFailure.ofStatement(
                SQLiteErrorCode.SQLITE_CONSTRAINT_FOREIGNKEY.code,
                "FOREIGN KEY constraint failed: cannot turn quorlite_foreign_keys on, because " + reason);
    }
}
