package io.quorlite.agent.sql.shell;

import org.jline.reader.EOFError;
import org.jline.reader.ParsedLine;
import org.jline.reader.impl.DefaultParser;

/**
 * Tells JLine, the SQL shell's line editor, how to split input into words, and whether Enter runs a statement or
 * continues it on a new line.
 */
final class SqlParser extends DefaultParser {
    private static final String BETWEEN_WORDS = "(),;=<>+-*/%|.\"'`[]";

    SqlParser() {
        setQuoteChars(new char[0]); // no shell-style quoting or escapes
        setEscapeChars(new char[0]);
    }

    /**
     * Returns whether a character separates words for Tab completion. A dot does, except at the start of the line,
     * where it begins a shell command such as {@code .tables}.
     */
    @Override
    public boolean isDelimiterChar(CharSequence buffer, int at) {
        char c = buffer.charAt(at);
        return Character.isWhitespace(c) || (BETWEEN_WORDS.indexOf(c) >= 0 && (at > 0 || c != '.'));
    }

    @Override
    public ParsedLine parse(String text, int cursor, ParseContext context) {
        if (context == ParseContext.ACCEPT_LINE && isUnfinished(text)) {
            throw new EOFError(-1, -1, "unfinished statement");
        }
        return super.parse(text, cursor, context);
    }

    static boolean isUnfinished(String text) {
        if (Shell.isCommandOrComment(text) || Shell.isBareCommand(text)) {
            return false;
        }
        StatementReader reader = new StatementReader();
        text.lines().forEach(reader::add);
        return reader.isUnfinished();
    }
}
