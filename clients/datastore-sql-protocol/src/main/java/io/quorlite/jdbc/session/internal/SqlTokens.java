package io.quorlite.jdbc.session.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A tokenizer for SQLite's SQL that skips whitespace and comments. An unterminated quote or comment extends to the end
 * of the input.
 */
public final class SqlTokens {
    private final String text;
    private int start;
    private int end;
    private String awaited = "";

    /** Creates a tokenizer that is positioned before the first token. */
    public SqlTokens(String text) {
        this(text, 0);
    }

    /** Creates a tokenizer that starts at the offset {@code from}. */
    SqlTokens(String text, int from) {
        this.text = text;
        this.end = from;
    }

    /** Returns the closing delimiter of a quote or block comment that the input left open, or else an empty string. */
    String awaited() {
        return awaited;
    }

    /** Returns up to {@code max} leading tokens of {@code text}, exactly as written. */
    public static List<String> first(String text, int max) {
        SqlTokens tokens = new SqlTokens(text);
        List<String> first = new ArrayList<>();
        while (first.size() < max && tokens.next()) {
            first.add(text.substring(tokens.start, tokens.end));
        }
        return first;
    }

    /** Returns a token without its quotes, if it has any. */
    public static String unquoted(String token) {
        SqlTokens tokens = new SqlTokens(token);
        return tokens.next() ? tokens.name() : "";
    }

    /** Advances to the next token. Returns false if there is none. */
    public boolean next() {
        start = end;
        while (start < text.length()) {
            int next = skip(start);
            if (next == start) {
                end = token(start);
                return true;
            }
            start = next;
        }
        end = start;
        return false;
    }

    /** Returns the offset of the current token. */
    public int start() {
        return start;
    }

    /** Returns the offset just after the current token. */
    public int end() {
        return end;
    }

    /** Returns whether the current token is the single unquoted character {@code c}. */
    public boolean is(char c) {
        return end == start + 1 && text.charAt(start) == c;
    }

    /** Returns the current token in upper case if it is an unquoted word, and otherwise an empty string. */
    public String word() {
        return isWord(text.charAt(start)) ? text.substring(start, end).toUpperCase(Locale.ROOT) : "";
    }

    /** Returns the current token as an identifier, without its quotes. */
    public String name() {
        char quote = text.charAt(start);
        if (isWord(quote) || end - start < 2) {
            return text.substring(start, end);
        }
        String inside = text.substring(start + 1, end - 1);
        return quote == '[' ? inside : inside.replace("" + quote + quote, "" + quote);
    }

    /**
     * Returns the offset after the whitespace character or comment at {@code at}, or {@code at} itself if there is
     * none.
     */
    private int skip(int at) {
        char c = text.charAt(at);
        if (c != '-' && c != '/') {
            return isBlank(c) ? at + 1 : at;
        }
        if (text.startsWith("--", at)) {
            int lineEnd = text.indexOf('\n', at);
            return lineEnd < 0 ? text.length() : lineEnd + 1;
        }
        return text.startsWith("/*", at) ? indexAfter("*/", at + 2) : at;
    }

    private int token(int at) {
        char c = text.charAt(at);
        return switch (c) {
            case '\'', '"', '`' -> quoted(c, at + 1);
            case '[' -> indexAfter("]", at + 1);
            default -> {
                int next = at + 1;
                while (isWord(c) && next < text.length() && isWord(text.charAt(next))) {
                    next++;
                }
                yield next;
            }
        };
    }

    /** Returns the offset after the closing quote. A doubled quote is an escaped quote. */
    private int quoted(char quote, int from) {
        int at = text.indexOf(quote, from);
        while (at >= 0 && at + 1 < text.length() && text.charAt(at + 1) == quote) {
            at = text.indexOf(quote, at + 2);
        }
        return at < 0 ? indexAfter(String.valueOf(quote), text.length()) : at + 1;
    }

    private int indexAfter(String closing, int from) {
        int at = text.indexOf(closing, from);
        if (at < 0) {
            awaited = closing;
            return text.length();
        }
        return at + closing.length();
    }

    /**
     * Returns whether {@code c} is ASCII whitespace or a byte order mark. All other non-ASCII characters are word
     * characters.
     */
    private static boolean isBlank(char c) {
        return c == ' ' || c >= '\t' && c <= '\r' || c == '\ufeff';
    }

    private static boolean isWord(char c) {
        return c >= 'a'
                ? c <= 'z' || c > 127 && c != '\ufeff'
                : c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_' || c == '$';
    }
}
