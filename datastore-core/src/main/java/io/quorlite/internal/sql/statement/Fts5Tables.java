package io.quorlite.internal.sql.statement;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.sql.common.SqlFailure;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The rows of a schema that may define a table of an FTS5 module. No SQLite version fixes all published memory errors
 * in FTS5, so only an administrator may add the first such table to a database. Immutable.
 */
public final class Fts5Tables {
    /** Matches the start of a definition that cannot be a virtual table, in the form in which SQLite stores it. */
    private static final Pattern ORDINARY = Pattern.compile("CREATE (TABLE|VIEW|TRIGGER|INDEX|UNIQUE INDEX) ");

    private static final String MODULE = "fts5";

    private final List<SchemaObject> candidates;

    private Fts5Tables(List<SchemaObject> candidates) {
        this.candidates = candidates;
    }

    /** Reads the rows by their text alone, because a client that edits the schema controls the other columns. */
    public static Fts5Tables read(Connection connection) throws SQLException {
        return new Fts5Tables(SchemaObject.readMentioning(connection, MODULE).stream()
                .filter(object -> !ORDINARY.matcher(object.sql()).lookingAt())
                .toList());
    }

    /** Returns whether a row defines an FTS5 table, and does not merely mention the module. */
    public boolean exist() {
        return candidates.stream().anyMatch(object -> Fts5Guard.module(object).equals(MODULE));
    }

    /** Rejects a statement that may create an FTS5 table, before FTS5 sees its arguments. */
    public static void rejectCreation(StatementTraits traits) throws SqlFailure {
        if (traits.createsVirtualTable()
                && traits.sql().toLowerCase(Locale.ROOT).contains(MODULE)) {
            throw firstTableRefusal();
        }
    }

    /** Fails if the schema has gained or changed such a row since these rows were read. */
    public void rejectAdditions(Connection connection) throws SQLException, SqlFailure {
        if (!candidates.containsAll(read(connection).candidates)) {
            throw firstTableRefusal();
        }
    }

    /** Fails if an uploaded file has such a row. */
    static void rejectImport(Connection file) throws SQLException, SqlFailure {
        if (!read(file).candidates.isEmpty()) {
            throw refusal(
                    "import a file with an FTS5 table", Step.of("sql import").toString());
        }
    }

    private static SqlFailure firstTableRefusal() {
        return refusal("create the first FTS5 table of a database", "the statement with " + Step.of("sql"));
    }

    private static SqlFailure refusal(String action, String command) {
        return SqlFailure.refused("only an administrator can " + action
                + ", because SQLite's FTS5 has memory errors that the database's clients could then reach; if you"
                + " trust those clients, run " + command + " on a node, or connect with an admin certificate or as a"
                + " user with the role root");
    }
}
