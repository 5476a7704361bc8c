package io.quorlite.internal.sql.legacy;

import io.quorlite.internal.command.SqlStatement;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.command.SqlTransaction;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.ResultHash;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.StatementOutcome;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records the write statements of one transaction, and a hash of their results, so that other members can execute them.
 * Not thread-safe.
 */
public final class StatementRecorder {
    public static final int STATEMENTS_MAX = 100_000;
    public static final long BYTES_MAX = 8 << 20;

    private static final String UNTIL_FINALIZED =
            " until the upgrade to 0.3 is finalized ('node-agent upgrade finalize' or Datastore.finalizeUpgrade())";

    /** Functions whose result depends on the SQLite build or on the connection, or that release 0.2 lacks. */
    private static final List<String> LOCAL_FUNCTIONS = List.of(
            "total_changes",
            "sqlite_version",
            "sqlite_source_id",
            "sqlite_compileoption_get",
            "sqlite_compileoption_used",
            "fts5_source_id",
            "regexp",
            "stddev",
            "stddev_pop",
            "stddev_samp",
            "var_pop",
            "var_samp");

    private final long seed;
    private final long groupMillis;
    private final ResultHash hash;
    private final List<SqlStatement> statements = new ArrayList<>();
    private final Set<String> texts = new HashSet<>(); // the log entry stores each distinct SQL string once
    private long bytes;

    /** @param baseHash the cumulative hash of all earlier statement results in this database */
    public StatementRecorder(long seed, long groupMillis, long baseHash) {
        this.seed = seed;
        this.groupMillis = groupMillis;
        this.hash = new ResultHash(baseHash);
    }

    /** Returns the failure for a feature that needs page replication. */
    public static SqlFailure unsupported(String feature) {
        return SqlFailure.refused(feature + " is not supported" + UNTIL_FINALIZED);
    }

    /** Returns the statements to run in place of a client's statement, or null if it can run as it is. */
    public static @Nullable List<String> substitutes(StatementTraits traits, SqlWriter writer) throws SqlFailure {
        List<String> words = SqlTokens.first(traits.sql(), 3);
        boolean analyzesAll = words.get(0).equalsIgnoreCase("ANALYZE")
                && (words.size() == 1
                        || words.get(1).equals(";")
                        || words.size() == 2 && SqlTokens.unquoted(words.get(1)).equalsIgnoreCase("main"));
        if (analyzesAll) { // name each table: SQLite's own order can differ between members
            return writer.tables().stream()
                    .map(table -> "ANALYZE main." + table)
                    .toList();
        }
        if (traits.isPragma("incremental_vacuum") && !traits.sql().equals(StatementTraits.INCREMENTAL_VACUUM)) {
            return List.of(
                    StatementTraits.INCREMENTAL_VACUUM); // release 0.2 runs only this form of the pragma to completion
        }
        return traits.isPragma("optimize") ? List.of() : null;
    }

    /**
     * Returns the form in which a statement is replicated.
     *
     * @throws SqlFailure if members could get different results, or the transaction would become too large
     */
    public SqlStatement prepare(
            StatementTraits traits,
            List<SqlValue> parameters,
            long nowMillis,
            @Nullable SessionState state,
            SqlExtensions extensions)
            throws SqlFailure {
        if (traits.changesConnection() || traits.editsSchema()) {
            throw unsupported("creating a TEMP object or setting this PRAGMA");
        }
        for (String function : traits.functions()) {
            if (LOCAL_FUNCTIONS.contains(function) || function.startsWith("quorlite_")) {
                throw unsupported(function + "() in a write statement");
            }
        }
        for (SqlTokens tokens = new SqlTokens(traits.sql()); !extensions.names().isEmpty() && tokens.next(); ) {
            if (extensions.names().contains(tokens.name().toLowerCase(Locale.ROOT))) {
                throw unsupported("the application's function or collation " + tokens.name() + " in a write statement");
            }
        }
        SqlStatement statement = new SqlStatement(
                traits.sql(),
                nowMillis - groupMillis,
                traits.countsChanges(),
                traits.clockFreeFunctions(),
                state,
                0,
                parameters);
        if (bytes + cost(statement) > BYTES_MAX || statements.size() >= STATEMENTS_MAX) {
            throw new SqlFailure(
                    SqlFailure.Kind.TOO_LARGE,
                    "the transaction exceeds the limit of " + STATEMENTS_MAX + " write statements or " + BYTES_MAX
                            + " bytes, which applies" + UNTIL_FINALIZED);
        }
        return statement;
    }

    private long cost(SqlStatement statement) {
        return statement.bytes() + (texts.contains(statement.text()) ? 0 : SqlStatement.textBytes(statement.text()));
    }

    /** Returns a sink that adds the running statement's rows to the hash, and passes them on. */
    public RowSink hashing(RowSink next) {
        return new RowSink() {
            @Override
            public void columns(List<Column> columns) {
                next.columns(columns);
            }

            @Override
            public void charge(long more) {
                next.charge(more);
            }

            @Override
            public void row(@Nullable Object[] values) {
                hash.row(values);
                next.row(values);
            }
        };
    }

    /**
     * Records a statement that has run. A failed statement is recorded too: it may have advanced a counter, and
     * {@code OR FAIL} leaves rows behind.
     */
    public void add(SqlStatement statement, StatementOutcome outcome) {
        int code = outcome.error() == null ? 0 : outcome.error().code();
        hash.ended(code, outcome.changes());
        bytes += cost(statement);
        texts.add(statement.text());
        statements.add(statement.failedWith(code));
    }

    public SqlTransaction transaction() {
        return new SqlTransaction(seed, statements);
    }

    /** Returns the cumulative hash of all statement results up to and including the last recorded statement. */
    public long hash() {
        return hash.value();
    }
}
