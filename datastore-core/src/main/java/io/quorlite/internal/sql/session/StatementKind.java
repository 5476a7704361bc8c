package io.quorlite.internal.sql.session;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.jdbc.session.internal.ImportStatements;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.sqlite.SQLiteErrorCode;

/** The kind of a statement according to its first keywords, by which a session routes it before SQLite parses it. */
enum StatementKind {
    BEGIN,
    /** {@code BEGIN IMMEDIATE} or {@code BEGIN EXCLUSIVE}. */
    BEGIN_IMMEDIATE,
    COMMIT,
    ROLLBACK,
    SAVEPOINT,
    RELEASE,
    ROLLBACK_TO,
    /** One of the {@link ImportStatements}. */
    IMPORT,
    /** A statement that may be a query, or an empty string. Only SQLite can tell whether it writes. */
    MAYBE_QUERY,
    /** Any other statement, including an invalid one. */
    WRITE;

    /** The number of tokens in {@code BEGIN DEFERRED TRANSACTION name ;}. */
    private static final int CONTROL_TOKENS_MAX = 5;

    /**
     * Returns the kind of a statement.
     *
     * @throws SqlFailure a syntax error in a statement that begins or ends a transaction, which SQLite never sees
     */
    static StatementKind of(String sql) throws SqlFailure {
        List<String> first = SqlTokens.first(sql, 1);
        return switch (first.isEmpty() ? "" : first.get(0).toUpperCase(Locale.ROOT)) {
            case "", "SELECT", "VALUES", "WITH", "EXPLAIN", "PRAGMA" -> MAYBE_QUERY;
            case "BEGIN", "COMMIT", "END", "ROLLBACK" -> ofTransactionControl(sql);
            case "SAVEPOINT" -> SAVEPOINT;
            case "RELEASE" -> RELEASE;
            case ImportStatements.VERB -> ImportStatements.includes(sql) ? IMPORT : WRITE;
            default -> WRITE;
        };
    }

    private static StatementKind ofTransactionControl(String sql) throws SqlFailure {
        Deque<String> tokens = new ArrayDeque<>(SqlTokens.first(sql, CONTROL_TOKENS_MAX));
        StatementKind kind = switch (tokens.remove().toUpperCase(Locale.ROOT)) {
            case "BEGIN" -> BEGIN;
            case "ROLLBACK" -> ROLLBACK;
            default -> COMMIT;
        };
        if (kind == BEGIN && !skip(tokens, "DEFERRED", "READONLY") && skip(tokens, "IMMEDIATE", "EXCLUSIVE")) {
            kind = BEGIN_IMMEDIATE;
        }
        if (skip(tokens, "TRANSACTION") && !isNext(tokens, "TO", ";")) {
            tokens.poll(); // the transaction's name, which SQLite ignores
        }
        if (kind == ROLLBACK && isNext(tokens, "TO")) {
            return ROLLBACK_TO;
        }
        if (!tokens.isEmpty() && !isNext(tokens, ";")) {
            throw SqlFailure.ofStatement(
                    SQLiteErrorCode.SQLITE_ERROR.code, "near \"" + tokens.peek() + "\": syntax error");
        }
        return kind;
    }

    private static boolean isNext(Deque<String> tokens, String... words) {
        return Arrays.stream(words).anyMatch(word -> word.equalsIgnoreCase(tokens.peek()));
    }

    /** Removes the next token if it is one of {@code words}, and returns whether it was. */
    private static boolean skip(Deque<String> tokens, String... words) {
        boolean found = isNext(tokens, words);
        if (found) {
            tokens.remove();
        }
        return found;
    }

    boolean isAboutSavepoint() {
        return this == SAVEPOINT || this == RELEASE || this == ROLLBACK_TO;
    }
}
