package io.quorlite.internal.sql.statement;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.statement.StatementTraits.Effect;
import io.quorlite.internal.sql.statement.StatementTraits.Role;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Request;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A database's record of the form of its dates, {@code PRAGMA quorlite_date_class}, as one connection sees it. Decides
 * which clients the database admits. Not thread-safe.
 *
 * <p>The record is an empty table with a reserved name. It is therefore transactional, and is replicated, backed up and
 * exported with the database's pages. It is no view, because a view can make SQLite's integrity check skip the free
 * pages.
 */
public final class DatabaseDates {
    public static final String PRAGMA = "quorlite_date_class";

    /** The pragma with which a dump states the form of its rows. It fails if the database's rows have another form. */
    public static final String DUMP_PRAGMA = "quorlite_dump_date_class";

    private static final String TABLE_PREFIX = ReservedNames.PREFIX + "_dates_";

    /** A query that returns the recorded form's {@link Form#word()}, also in a plain SQLite file. */
    public static final String QUERY = "SELECT coalesce((SELECT substr(name, " + (TABLE_PREFIX.length() + 1)
            + ") FROM main.sqlite_schema WHERE type = 'table' AND name IN ('" + Form.UTC.table() + "', '"
            + Form.EXPLICIT.table() + "') ORDER BY name), 'none') AS " + PRAGMA;

    private static final String TABLES = "SELECT '\"' || replace(name, '\"', '\"\"') || '\"' FROM main.sqlite_schema"
            + " WHERE type = 'table' AND rootpage > 0 AND substr(name, 1, 7) <> 'sqlite_' AND name <> '"
            + ReservedNames.PREFIX + "'";

    /** A value of the record. */
    public enum Form {
        /** The driver's default form: sortable text, with instants in UTC. */
        UTC,
        /** Each JDBC client names its own {@code date_class}. */
        EXPLICIT,
        /** The database has no record. */
        NONE;

        /** Returns the value of the pragma. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns the name of the table that records this form. */
        public String table() {
            return TABLE_PREFIX + word();
        }

        /** Returns the statement that records this form, if the other form is not recorded. */
        public StatementTraits create() {
            return schemaChange("CREATE TABLE IF NOT EXISTS main." + table() + "(x)");
        }

        /** Returns the statement that removes the record of the other form. */
        public StatementTraits dropOther() {
            return schemaChange("DROP TABLE IF EXISTS main." + (this == UTC ? EXPLICIT : UTC).table());
        }

        private static StatementTraits schemaChange(String sql) {
            return StatementTraits.of(Role.WRITE, sql, Set.of(Effect.CHANGES_SCHEMA));
        }
    }

    private static final StatementTraits RECORD_UTC = Form.UTC.create();
    private static final StatementTraits RECORD_EXPLICIT = Form.EXPLICIT.create();

    private static final StatementTraits DUMP_UTC = Form.UTC.create();
    private static final StatementTraits DUMP_EXPLICIT = Form.EXPLICIT.create();

    private final Connection connection;
    private @Nullable Form recorded; // null if the schema may have changed

    /** Whether the last check found a row. Most statements trust that result, so that they do not search again. */
    private boolean hadRows;

    DatabaseDates(Connection connection) {
        this.connection = connection;
    }

    /** Returns the traits of {@link #PRAGMA} or {@link #DUMP_PRAGMA}. */
    static StatementTraits traits(Pragma pragma) throws SqlFailure {
        String argument = pragma.argument();
        if (argument == null) {
            return StatementTraits.of(Role.QUERY, QUERY);
        }
        boolean ofDump = pragma.name().equals(DUMP_PRAGMA);
        return switch (argument.toLowerCase(Locale.ROOT)) {
            case "utc" -> ofDump ? DUMP_UTC : RECORD_UTC;
            case "explicit" -> ofDump ? DUMP_EXPLICIT : RECORD_EXPLICIT;
            default ->
                throw SqlFailure.refused("PRAGMA " + pragma.name() + " needs utc or explicit, but got " + argument);
        };
    }

    /** Returns the form that a client's statement assigns, or null for any other statement. */
    public static @Nullable Form assignedBy(StatementTraits traits) {
        if (traits == RECORD_UTC || traits == DUMP_UTC) {
            return Form.UTC;
        }
        return traits == RECORD_EXPLICIT || traits == DUMP_EXPLICIT ? Form.EXPLICIT : null;
    }

    /** Returns whether a statement is that of a dump whose dates do not have the default form. */
    public static boolean beginsOldDump(StatementTraits traits) {
        return traits == DUMP_EXPLICIT;
    }

    /** Returns whether a statement is that of a dump whose dates have the default form. */
    public static boolean beginsUtcDump(StatementTraits traits) {
        return traits == DUMP_UTC;
    }

    /** Throws if a statement begins a dump whose dates have another form than the database's rows. */
    public void admitDump(StatementTraits traits) throws SQLException, SqlFailure {
        boolean conflicts = traits == (recorded() == Form.UTC ? DUMP_EXPLICIT : DUMP_UTC);
        if (conflicts && hasRows()) {
            throw refused("cannot load the dump, because only one of the dump and this database stores dates in the"
                    + " form utc. Convert the other's database with '" + Step.of("sql convert-dates")
                    + "' first. If the dump"
                    + " has no dates, remove its line with " + DUMP_PRAGMA);
        }
    }

    /** Returns the form that a database has recorded. Unlike {@link #QUERY}, it does not scan the schema. */
    public static Form read(Connection connection) throws SQLException {
        for (Form form : List.of(Form.EXPLICIT, Form.UTC)) {
            try (PreparedStatement columns =
                            connection.prepareStatement("PRAGMA main.table_info(" + form.table() + ")");
                    ResultSet column = columns.executeQuery()) {
                if (column.next()) {
                    return form;
                }
            }
        }
        return Form.NONE;
    }

    void schemaChanged() {
        recorded = null;
        hadRows = false;
    }

    /** Returns the recorded form, including changes of the open transaction. */
    public Form recorded() throws SQLException {
        Form known = recorded;
        if (known == null) {
            known = read(connection);
            recorded = known;
        }
        return known;
    }

    /**
     * Returns the form that applies to a client: the recorded one or, if the database has neither a record nor a row,
     * the client's own. The shell's form applies only to a database without tables.
     */
    public Form formFor(Request.Dates client) throws SQLException {
        if (recorded() != Form.NONE || client == Request.Dates.NONE || client == Request.Dates.OLD_DRIVER) {
            return recorded();
        }
        if (client == Request.Dates.SHELL) { // its SQL may store any form in the tables of another client
            return SqliteDatabase.queryLong(connection, "SELECT EXISTS(" + TABLES + ")") == 0 ? Form.UTC : Form.NONE;
        }
        if (!hadRows || client == Request.Dates.BOUND) {
            hadRows = hasRows();
        }
        return hadRows ? Form.NONE : client == Request.Dates.EXPLICIT ? Form.EXPLICIT : Form.UTC;
    }

    private boolean hasRows() throws SQLException {
        List<String> tables = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(TABLES)) {
            while (row.next()) {
                tables.add(row.getString(1));
            }
        }
        try {
            for (String table : tables) {
                if (SqliteDatabase.queryLong(connection, "SELECT EXISTS(SELECT 1 FROM main." + table + ")") != 0) {
                    return true;
                }
            }
            return false;
        } catch (SQLException e) {
            if (SqliteError.of(e).isMachineSpecific()) {
                throw e;
            }
            return true; // the table needs a collation that this member lacks, and may have rows
        }
    }

    /**
     * Throws if a statement of {@code client} could mix two forms of dates, or misread a date.
     *
     * @param form the form that applies to the client
     * @param finalized whether all members enforce the record
     */
    public void admit(Request.Dates client, Form form, boolean finalized) throws SQLException, SqlFailure {
        if (client == Request.Dates.BOUND && form == Form.UTC && !finalized && recorded() != Form.UTC) {
            throw notFinalized();
        }
        if (client == Request.Dates.BOUND && form != Form.UTC) {
            throw refused("cannot bind a date, because this database may store its dates in another form than the"
                    + " default, utc. Either convert the database with '" + Step.of("sql convert-dates")
                    + "' (with the Spring"
                    + " Boot starter: quorlite.convert-dates), or name its form with the option date_class. Releases up"
                    + " to 0.6 used date_class=integer by default");
        }
        if (client == Request.Dates.EXPLICIT && form == Form.UTC) {
            throw refused("the connection's date options conflict with this database, which stores its dates in the"
                    + " form utc. Remove the options date_class, date_precision and date_string_format");
        }
        if (client == Request.Dates.OLD_DRIVER && form == Form.UTC) {
            throw refused("this driver cannot use this database, because the database stores its dates in the"
                    + " form utc, which the driver would misread. Upgrade the driver to release 0.7 or later");
        }
    }

    /**
     * Returns the error for a statement that needs a record while a rollback to a release that ignores it is possible.
     */
    public static SqlFailure notFinalized() {
        return refused("the database cannot record the form of its dates until the upgrade to 0.7 is finalized"
                + " ('" + Step.of("upgrade finalize")
                + "' or Datastore.finalizeUpgrade()). Until then, a connection that binds"
                + " dates must name their form with the option date_class. Release 0.6 used date_class=integer by"
                + " default");
    }

    private static SqlFailure refused(String message) {
        return SqlFailure.refused(Condition.DATE_CLASS, message);
    }
}
