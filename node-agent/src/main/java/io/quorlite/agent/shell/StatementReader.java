package io.quorlite.agent.shell;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Splits input lines into SQL statements in a single pass. A semicolon ends a statement unless it is in a string, a
 * quoted identifier, a comment or a trigger body. Not thread-safe.
 */
final class StatementReader {
    private static final char NONE = 0;
    private static final char LINE_COMMENT = '-';
    private static final char COMMENT = '*';

    /**
     * The number of words at the start of a statement that are examined to detect CREATE TRIGGER. The longest form has
     * six: {@code EXPLAIN QUERY PLAN CREATE TEMP TRIGGER}.
     */
    private static final int TRIGGER_WORDS = 6;

    private final Deque<ShellStatement> complete = new ArrayDeque<>();
    private final StringBuilder text = new StringBuilder();
    private final StringBuilder word = new StringBuilder();
    private final List<String> first = new ArrayList<>();
    private final Set<String> words = new LinkedHashSet<>();
    private char inside = NONE;
    private char previous = NONE;
    private boolean begun;
    private boolean trigger;
    private boolean afterSemicolon; // the last token was a semicolon inside a trigger body
    private boolean ended; // the last tokens were "; END", so the next semicolon ends the trigger
    private int line;
    private int start;

    /** Consumes the next line, without its line terminator. */
    void add(String next) {
        line++;
        for (int i = 0; i < next.length(); i++) {
            step(next.charAt(i));
        }
        step('\n');
    }

    /** Returns the next complete statement, or null if there is none yet. */
    @Nullable ShellStatement next() {
        return complete.poll();
    }

    /**
     * Returns whether the incomplete statement that is being read contains the identifier {@code name}, ignoring case.
     */
    boolean mentions(String name) {
        return words.contains(name.toLowerCase(Locale.ROOT));
    }

    /** Returns whether a statement or block comment is unfinished. */
    boolean isUnfinished() {
        return begun || inside == COMMENT;
    }

    /** Marks the end of input. An unfinished statement becomes complete without a semicolon. */
    void end() {
        if (begun) {
            endWord();
            finish();
        }
        reset();
    }

    /** Discards the unfinished statement and all queued statements. */
    void clear() {
        complete.clear();
        reset();
    }

    private void reset() {
        text.setLength(0);
        word.setLength(0);
        first.clear();
        words.clear();
        inside = NONE;
        previous = NONE;
        begun = false;
        trigger = false;
        afterSemicolon = false;
        ended = false;
    }

    private void step(char c) {
        char before = previous;
        previous = c;
        text.append(c);
        if (inside != NONE) {
            stepInside(c, before);
        } else if (c == '-' && before == '-') {
            inside = LINE_COMMENT;
        } else if (c == '*' && before == '/') {
            inside = COMMENT;
            previous = NONE; // forget the asterisk, so that a slash right after it does not close the comment
        } else if (Character.isLetterOrDigit(c) || c == '_' || c == '$') {
            begin();
            word.append(c);
        } else {
            endWord();
            symbol(c);
        }
    }

    private void stepInside(char c, char before) {
        boolean end = switch (inside) {
            case LINE_COMMENT -> c == '\n';
            case COMMENT -> c == '/' && before == '*';
            default -> c == inside;
        };
        if (!end) {
            word.append(inside == LINE_COMMENT || inside == COMMENT || inside == '\'' ? "" : c);
            return;
        }
        if (inside != LINE_COMMENT && inside != COMMENT) {
            endWord();
        }
        inside = NONE;
        previous = NONE;
    }

    private void symbol(char c) {
        if (Character.isWhitespace(c) || c == '-' || c == '/') {
            // a dash or slash may start a comment, so it does not count as the start of a statement
            return;
        }
        if (c == ';') {
            semicolon();
            return;
        }
        begin();
        if (c == '\'' || c == '"' || c == '`') {
            inside = c;
        } else if (c == '[') {
            inside = ']';
        }
        afterSemicolon = false;
        ended = false;
    }

    private void semicolon() {
        if (trigger && !ended) {
            afterSemicolon = true;
        } else if (begun) {
            finish();
        } else {
            reset();
        }
    }

    private void begin() {
        if (!begun) {
            begun = true;
            start = line;
        }
    }

    private void endWord() {
        if (word.isEmpty()) {
            return;
        }
        String known = word.toString().toLowerCase(Locale.ROOT);
        word.setLength(0);
        words.add(known);
        if (first.size() < TRIGGER_WORDS) {
            first.add(known);
            trigger |= known.equals("trigger") && first.contains("create");
        }
        ended = afterSemicolon && known.equals("end");
        afterSemicolon = false;
    }

    private void finish() {
        complete.add(new ShellStatement(text.toString().strip(), start, List.copyOf(words)));
        reset();
    }
}
