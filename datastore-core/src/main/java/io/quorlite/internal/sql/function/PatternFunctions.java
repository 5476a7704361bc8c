package io.quorlite.internal.sql.function;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.StatementAllowance;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Interruptible replacements for SQLite's {@code like} and {@code glob}, whose time is the product of their arguments'
 * lengths. They give the same results, also for BLOBs and invalid UTF-8, but SQLite uses no index for them. Belongs to
 * one connection.
 */
final class PatternFunctions {
    private static final int STEPS_PER_POLL = 1 << 20;
    private static final int INVALID = 0xFFFD;

    /** A value that no character has. */
    private static final long NONE = -1;

    private final BooleanSupplier cancelled;
    private final boolean noncharactersAreInvalid;
    private int unpolledSteps;

    /** The characters that have a special meaning in a pattern; each may be {@link #NONE}. */
    private record Syntax(long any, long one, long escape, long set, boolean ignoresCase) {
        static final Syntax GLOB = new Syntax('*', '?', NONE, '[', false);

        static Syntax like(long escape, boolean ignoresCase) {
            return new Syntax(escape == '%' ? NONE : '%', escape == '_' ? NONE : '_', escape, NONE, ignoresCase);
        }
    }

    /** @param noncharactersAreInvalid whether U+FFFE and U+FFFF are invalid, as in older versions of SQLite */
    PatternFunctions(BooleanSupplier cancelled, boolean noncharactersAreInvalid) {
        this.noncharactersAreInvalid = noncharactersAreInvalid;
        this.cancelled = cancelled;
    }

    /** Implements {@code like(pattern, text[, escape])}. */
    @Nullable Object like(SqlFunction call, boolean ignoresCase) throws SQLException, SqlFailure {
        Characters pattern = pattern(call);
        long escape = NONE;
        if (call.argumentCount() == 3) {
            Characters characters = argument(call, 2);
            if (characters == null) {
                return null;
            }
            escape = characters.next();
            if (escape == 0 || characters.next() != 0) {
                throw SqlFailure.refused("ESCAPE expression must be a single character");
            }
        }
        return match(pattern, argument(call, 1), Syntax.like(escape, ignoresCase));
    }

    /** Implements {@code glob(pattern, text)}. */
    @Nullable Object glob(SqlFunction call) throws SQLException, SqlFailure {
        return match(pattern(call), argument(call, 1), Syntax.GLOB);
    }

    private @Nullable Characters pattern(SqlFunction call) throws SQLException, SqlFailure {
        Characters pattern = argument(call, 0);
        if (pattern != null && pattern.bytes.limit() > StatementAllowance.PATTERN_BYTES_MAX) {
            throw SqlFailure.refused(SqliteError.LONG_PATTERN);
        }
        return pattern;
    }

    private @Nullable Characters argument(SqlFunction call, int argument) throws SQLException, SqlFailure {
        ByteBuffer bytes = call.utf8(argument);
        return bytes == null ? null : new Characters(bytes);
    }

    /** After a mismatch, lets the last wildcard take one more character. Earlier wildcards never need more. */
    private static @Nullable Long match(@Nullable Characters pattern, @Nullable Characters text, Syntax syntax)
            throws SqlFailure {
        if (pattern == null || text == null) {
            return null;
        }
        int patternRetry = -1;
        int textRetry = 0;
        while (true) {
            long symbol = pattern.next();
            if (symbol == syntax.any()) {
                if (pattern.peek() == 0) {
                    return 1L;
                }
                patternRetry = pattern.at;
                textRetry = text.at;
                continue;
            }
            long character = text.next();
            if (character == 0) {
                return symbol == 0 ? 1L : 0L;
            }
            if (!accepts(symbol, pattern, character, syntax)) {
                if (patternRetry < 0) {
                    return 0L;
                }
                pattern.at = patternRetry;
                text.at = textRetry;
                text.next();
                textRetry = text.at;
            }
        }
    }

    /** Returns whether the element of the pattern that starts with {@code symbol} accepts a character. */
    private static boolean accepts(long symbol, Characters pattern, long character, Syntax syntax) throws SqlFailure {
        if (symbol == syntax.set()) {
            return isInSet(pattern, character);
        }
        long literal = symbol == syntax.escape() ? pattern.next() : symbol;
        return symbol == syntax.one()
                || literal == character
                || (syntax.ignoresCase() && lowerAscii(literal) == lowerAscii(character));
    }

    /** Reads a set such as {@code [^a-z]} after its opening bracket. A set that is not closed accepts nothing. */
    private static boolean isInSet(Characters pattern, long character) throws SqlFailure {
        long member = pattern.next();
        boolean inverted = member == '^';
        member = inverted ? pattern.next() : member;
        boolean found = false;
        if (member == ']') {
            found = character == ']';
            member = pattern.next();
        }
        for (long rangeStart = 0; member != 0 && member != ']'; member = pattern.next()) {
            if (member == '-' && rangeStart != 0 && pattern.peek() != ']' && pattern.peek() != 0) {
                long rangeEnd = pattern.next();
                found |= character >= rangeStart && character <= rangeEnd;
                rangeStart = 0;
            } else {
                found |= character == member;
                rangeStart = member;
            }
        }
        return member != 0 && found != inverted;
    }

    private static long lowerAscii(long character) {
        return character >= 'A' && character <= 'Z' ? character + ('a' - 'A') : character;
    }

    /** A position in UTF-8 text, which ends at its first NUL. */
    private final class Characters {
        final ByteBuffer bytes;
        int at;

        Characters(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        /** Returns the next byte, or 0 at the end. */
        int peek() {
            return at < bytes.limit() ? bytes.get(at) & 0xff : 0;
        }

        /** Reads a character, or 0 at the end. Like SQLite, takes any number of continuation bytes into 32 bits. */
        long next() throws SqlFailure {
            int first = peek();
            if (first == 0) {
                return 0;
            }
            advance();
            if (first < 0xc0) {
                return first;
            }
            int value = first & (0x7f >> Math.min(7, Integer.numberOfLeadingZeros(~first << 24)));
            for (; (peek() & 0xc0) == 0x80; advance()) {
                value = value << 6 | (peek() & 0x3f);
            }
            long character = Integer.toUnsignedLong(value);
            boolean surrogate = character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE;
            boolean noncharacter = noncharactersAreInvalid && (character == 0xFFFE || character == 0xFFFF);
            return character < 0x80 || surrogate || noncharacter ? INVALID : character;
        }

        private void advance() throws SqlFailure {
            at++;
            if (++unpolledSteps % STEPS_PER_POLL == 0 && cancelled.getAsBoolean()) {
                throw SqlFailure.cancelled();
            }
        }
    }
}
