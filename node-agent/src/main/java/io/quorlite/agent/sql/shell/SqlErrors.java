package io.quorlite.agent.sql.shell;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.internal.SqlTokens;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.sql.SQLException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts an {@code SQLException} to a user-facing error with an exit code. */
public final class SqlErrors {
    /** Extracts SQLite's own message from the SQLite driver's, which prefixes the error code and its description. */
    private static final Pattern SQLITE_MESSAGE = Pattern.compile("\\[SQLITE_\\w+\\] .*? \\((.*)\\)", Pattern.DOTALL);

    /** The start of SQLite's message for a missing table, such as the parent table of an inserted row. */
    private static final String NO_TABLE = "no such table: main.";

    private static final String CHILD_TABLES = "SELECT t.name FROM sqlite_schema t, pragma_foreign_key_list(t.name) k"
            + " WHERE t.rootpage > 0 AND k.\"table\" = ? COLLATE NOCASE";

    /** The spaces and typographic quotes of text that was copied from a web page or a word processor. */
    private static final Pattern PASTED = Pattern.compile("[\\h&&[^ \\t]]|[\\u200b\\u2018\\u2019\\u201c\\u201d]");

    /** The words of every error for a missing leader, which shares its SQLState with an unreachable node. */
    private static final String NO_LEADER = "no leader";

    private SqlErrors() {}

    public static AgentException of(SQLException failure) {
        String message = String.valueOf(failure.getMessage());
        Matcher known = SQLITE_MESSAGE.matcher(message);
        ErrorKind kind = exitCode(String.valueOf(failure.getSQLState()));
        if (kind == ErrorKind.UNREACHABLE && message.contains(NO_LEADER)) {
            kind = ErrorKind.NO_LEADER;
        }
        return new AgentException(kind, "SQL", known.matches() ? known.group(1) : message, "");
    }

    /** Adds advice to a statement's error if SQLite has taken a pasted space or quote for part of a name. */
    static AgentException inStatement(String sql, AgentException error) {
        String message = String.valueOf(error.getMessage());
        if (!message.endsWith("syntax error") && !message.startsWith("no such ")) {
            return error;
        }
        for (SqlTokens tokens = new SqlTokens(sql); tokens.next(); ) {
            Matcher pasted = PASTED.matcher(sql).region(tokens.start(), tokens.end());
            if ("'\"`[".indexOf(sql.charAt(tokens.start())) < 0 && pasted.find()) {
                int character = pasted.group().charAt(0);
                String hint = String.format(
                        Locale.ROOT,
                        "The statement has the character U+%04X (%s) outside quotes. Replace it with a plain space or quote.",
                        character,
                        Character.getName(character));
                return new AgentException(error.kind(), error.code(), message, hint);
            }
        }
        return error;
    }

    /** Adds advice to the error of a script if the cause is a foreign key, which {@code sqlite3} would not enforce. */
    static AgentException inScript(SQLException cause, AgentException error, Catalog catalog) {
        String message = String.valueOf(error.getMessage());
        boolean foreignKey = Condition.FOREIGN_KEY.sqlState().equals(cause.getSQLState())
                || message.startsWith("foreign key mismatch")
                || (message.startsWith(NO_TABLE) && isParent(message.substring(NO_TABLE.length()), catalog));
        if (!foreignKey) {
            return error;
        }
        return new AgentException(
                error.kind(),
                error.code(),
                message,
                "Unlike sqlite3, Quorlite enforces foreign keys by default, so a dump must list parent rows first.\n"
                        + "To load rows in any order, make this the script's first line:  PRAGMA foreign_keys = OFF;\n"
                        + "To list the remaining violations, make this its last line:  PRAGMA foreign_key_check;");
    }

    private static boolean isParent(String table, Catalog catalog) {
        try {
            return !catalog.texts(CHILD_TABLES, table).isEmpty();
        } catch (SQLException e) {
            return false; // the statement's own error matters more
        }
    }

    static ErrorKind exitCode(String state) {
        return switch (state) {
            case "08007" -> ErrorKind.TIMEOUT;
            case "40001" -> ErrorKind.OVERTAKEN;
            case "57P02" -> ErrorKind.INTERNAL_ERROR;
            case "28000", "42501" -> ErrorKind.TOKEN;
            case "53100" -> ErrorKind.NO_SPACE;
            case "XX001" -> ErrorKind.CORRUPTION;
            default -> state.startsWith("08") ? ErrorKind.UNREACHABLE : ErrorKind.USAGE;
        };
    }
}
