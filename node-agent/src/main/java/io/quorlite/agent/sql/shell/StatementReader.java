package io.quorlite.agent.sql.shell;

import io.quorlite.jdbc.session.internal.SqlSplitter;
import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A queue of the statements that {@link SqlSplitter} finds in input lines, with their line numbers. Not thread-safe.
 */
final class StatementReader {
    /** The length limit of a statement. A longer statement most likely comes from an unclosed quote. */
    static final int STATEMENT_CHARS_MAX = 32 << 20;

    private final Deque<ShellStatement> complete = new ArrayDeque<>();
    private final SqlSplitter splitter = new SqlSplitter(this::found);
    private boolean linesEndWithCr;
    private int line;
    private int start; // the line on which the next complete statement starts

    /** Consumes the next line, without its line break. */
    void add(String next) {
        add(next, false);
    }

    /**
     * Consumes the next line, without its line break.
     *
     * @param carriageReturn whether the line break is a CR without an LF. In quotes, such a CR is part of the value,
     *     unless the script's own lines end that way.
     */
    void add(String next, boolean carriageReturn) {
        line++;
        if (splitter.pendingChars() == 0) {
            start = line;
        }
        if (carriageReturn && !linesEndWithCr) {
            splitter.add(next + '\r');
            splitter.add(splitter.isInQuotes() ? "" : "\n"); // only an LF ends a line comment
        } else {
            splitter.add(next + '\n');
        }
        if (!splitter.isInQuotes()) {
            linesEndWithCr = carriageReturn;
        }
        if (splitter.pendingChars() > STATEMENT_CHARS_MAX) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "The statement that starts in line " + start + " is longer than " + STATEMENT_CHARS_MAX
                            + " characters; check for an unclosed quote.");
        }
    }

    private void found(SqlText statement) {
        complete.add(new ShellStatement(statement, start));
        start = line;
    }

    /** Returns the next complete statement, or null if there is none yet. */
    @Nullable ShellStatement next() {
        return complete.poll();
    }

    /** Returns whether a statement or block comment is unfinished. */
    boolean isUnfinished() {
        return splitter.isUnfinished();
    }

    /** Marks the end of input. An unfinished statement becomes complete without a semicolon. */
    void end() {
        splitter.end();
    }

    /** Discards the unfinished statement and all queued statements. */
    void clear() {
        splitter.end();
        complete.clear();
    }
}
