package io.quorlite.jdbc.session.internal;

import java.util.Set;
import java.util.function.Consumer;

/**
 * The statement splitter of the driver, the server and the SQL shell. It follows the rules of
 * {@code sqlite3_complete()}: a semicolon ends a statement unless it is in quotes, in a comment or in a trigger's body.
 * The input may arrive line by line, and is scanned once. Not thread-safe.
 */
public final class SqlSplitter {
    private static final Set<String> VERBS_AFTER_WITH =
            Set.of("SELECT", "VALUES", "INSERT", "REPLACE", "UPDATE", "DELETE");

    /**
     * The keywords that make a statement an ordinary one if they follow {@code EXPLAIN} before any {@code CREATE}. The
     * splitter then no longer checks that statement for {@code CREATE TRIGGER}.
     */
    private static final Set<String> NOT_AFTER_EXPLAIN = Set.of("EXPLAIN", "TEMP", "TEMPORARY", "TRIGGER", "END");

    /** The position in a statement. A trigger's body contains semicolons, so a trigger ends only at {@code ; END ;}. */
    private enum State {
        START,
        AFTER_EXPLAIN,
        AFTER_CREATE,
        ORDINARY,
        TRIGGER,
        TRIGGER_AFTER_SEMICOLON,
        TRIGGER_AFTER_END;

        /** Returns the state after a token other than a semicolon. {@code word} is empty if the token is not a word. */
        State after(String word) {
            return switch (this) {
                case START -> word.equals("EXPLAIN") ? AFTER_EXPLAIN : word.equals("CREATE") ? AFTER_CREATE : ORDINARY;
                case AFTER_EXPLAIN ->
                    word.equals("CREATE") ? AFTER_CREATE : NOT_AFTER_EXPLAIN.contains(word) ? ORDINARY : this;
                case AFTER_CREATE ->
                    word.equals("TRIGGER")
                            ? TRIGGER
                            : word.equals("TEMP") || word.equals("TEMPORARY") ? this : ORDINARY;
                case ORDINARY -> this;
                case TRIGGER_AFTER_SEMICOLON -> word.equals("END") ? TRIGGER_AFTER_END : TRIGGER;
                case TRIGGER, TRIGGER_AFTER_END -> TRIGGER;
            };
        }
    }

    private final Consumer<SqlText> found;
    private final StringBuilder earlier = new StringBuilder(); // the current statement's text from earlier input lines
    private State state = State.START;
    private String awaited = ""; // the delimiter that closes the open quote or block comment
    private int length; // the length of the current statement, up to the end of its last token
    private String verb = "";
    private boolean returning;
    private int depth;

    /** Creates a splitter that passes each statement to {@code found} as soon as the statement is complete. */
    public SqlSplitter(Consumer<SqlText> found) {
        this.found = found;
    }

    /**
     * Scans more input. Unless {@code text} is the last input, it must end with a line break, because a line comment
     * does not continue into the next call.
     */
    public void add(String text) {
        int from = awaited.isEmpty() ? 0 : resume(text);
        int start = 0; // the offset of the statement in this text
        SqlTokens tokens = new SqlTokens(text, from);
        while (tokens.next()) {
            if (state == State.START) {
                start = tokens.start();
            }
            if (!tokens.is(';')) {
                token(tokens);
            } else if (state == State.TRIGGER || state == State.TRIGGER_AFTER_SEMICOLON) {
                state = State.TRIGGER_AFTER_SEMICOLON;
            } else {
                finish(text, start);
                continue;
            }
            length = earlier.length() + tokens.end() - start;
        }
        if (awaited.isEmpty()) {
            awaited = tokens.awaited();
        }
        if (state != State.START) {
            earlier.append(text, start, text.length());
        }
    }

    /** Marks the end of the input, which completes a statement that has no semicolon. */
    public void end() {
        finish("", 0);
        awaited = "";
    }

    /** Returns whether a statement or a block comment has begun and not ended. */
    public boolean isUnfinished() {
        return state != State.START || !awaited.isEmpty();
    }

    /** Returns whether the input so far ends inside a string or a quoted identifier. */
    public boolean isInQuotes() {
        return awaited.length() == 1;
    }

    /** Returns the number of characters that the splitter holds of the unfinished statement; 0 if there is none. */
    public int pendingChars() {
        return earlier.length();
    }

    /** Skips the rest of the open quote or block comment, and returns the offset after it. */
    private int resume(String text) {
        int closing = text.indexOf(awaited);
        int after = closing < 0 ? text.length() : closing + awaited.length();
        if (isInQuotes()) {
            length = earlier.length() + after;
        }
        if (closing >= 0) {
            awaited = "";
        }
        return after;
    }

    private void token(SqlTokens tokens) {
        // No word in parentheses matters to an ordinary statement, and the rows of an INSERT have many.
        String word = state == State.ORDINARY && depth > 0 && !verb.isEmpty() ? "" : tokens.word();
        state = state.after(word);
        depth += tokens.is('(') ? 1 : tokens.is(')') ? -1 : 0;
        returning |= depth == 0 && word.equals("RETURNING");
        if (verb.isEmpty() || verb.equals("WITH") && depth == 0 && VERBS_AFTER_WITH.contains(word)) {
            verb = word;
        }
    }

    private void finish(String text, int start) {
        if (state != State.START) {
            String sql = earlier.isEmpty()
                    ? text.substring(start, start + length)
                    : earlier.append(text, 0, Math.max(0, length - earlier.length()))
                            .substring(0, length);
            found.accept(new SqlText(sql, verb, returning));
        }
        earlier.setLength(0);
        state = State.START;
        verb = "";
        returning = false;
        depth = 0;
    }
}
