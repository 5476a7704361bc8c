package io.quorlite.internal.sql.function;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.quorlite.internal.sql.common.SqlFailure;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/** The function behind {@code text REGEXP pattern}, with RE2's syntax and linear time. Keeps the last compiled patterns. Belongs to one connection. */
final class Regexp implements SqlFunction.Body {
    private static final int SIZE_MAX = 10_000;
    private static final int CACHED_MAX = 4;

    /** The limit of the pattern's size times the text's length, because a match cannot be interrupted. */
    private static final long STEPS_MAX = 1L << 28;

    /** Matches a repeat count, or else one element whose parentheses and braces have no meaning: a quotation, an escape, a class or a character. */
    private static final java.util.regex.Pattern ELEMENT = java.util.regex.Pattern.compile(
            "(?s)\\{(?:\\d+,)?(\\d{1,4}),?}|\\\\Q.*?(?:\\\\E|\\z)|\\\\x\\{\\w*}|\\\\.|\\[\\^?+]?+(?:\\[:\\^?\\w+:]|\\\\.|[^]])*+]|\\(\\?[a-zA-Z-]*\\)|.");

    private final Map<String, Pattern> compiled = new HashMap<>();

    @Override
    public @Nullable Object evaluate(SqlFunction call) throws SQLException, SqlFailure {
        String source = call.text(0);
        String text = call.text(1);
        if (source == null || text == null) {
            return null;
        }
        Pattern pattern = compile(source);
        if ((long) pattern.programSize() * text.length() > STEPS_MAX) {
            throw SqlFailure.refused("REGEXP is limited to " + STEPS_MAX / pattern.programSize()
                    + " characters with this pattern, but got " + text.length() + "; simplify the pattern");
        }
        return pattern.matcher(text).find() ? 1L : 0L;
    }

    private Pattern compile(String source) throws SqlFailure {
        Pattern pattern = compiled.get(source);
        if (pattern == null) {
            if (source.length() > SIZE_MAX || expandedSize(source) > SIZE_MAX) {
                throw SqlFailure.refused(
                        "the REGEXP pattern exceeds " + SIZE_MAX + " elements, counting its repetitions; simplify it");
            }
            try {
                pattern = Pattern.compile(source);
            } catch (PatternSyntaxException e) {
                throw SqlFailure.refused("invalid REGEXP pattern: " + e.getDescription()
                        + "; use RE2's syntax, which has no backreferences or lookarounds");
            }
            if (compiled.size() == CACHED_MAX) {
                compiled.clear();
            }
            compiled.put(source, pattern);
        }
        return pattern;
    }

    /** Counts a pattern's elements up to the limit. RE2/J expands nested repetitions without a limit of its own. */
    private static long expandedSize(String source) {
        Deque<Long> groupStarts = new ArrayDeque<>();
        long size = 0;
        long repeated = 0;
        for (Matcher element = ELEMENT.matcher(source); size <= SIZE_MAX && element.find(); ) {
            String text = element.group();
            if (element.group(1) != null) {
                long added = repeated * Math.max(0, Long.parseLong(element.group(1)) - 1);
                size += added;
                repeated += added;
            } else if (text.equals("(")) {
                groupStarts.push(size++);
            } else if (text.equals(")") && !groupStarts.isEmpty()) {
                repeated = size - groupStarts.pop();
            } else if (!text.startsWith("(")
                    && !text.equals("\\Q\\E")
                    && !"*+?".contains(text)) { // the others leave the operand in place
                size += text.startsWith("\\Q") ? text.length() : 1;
                repeated = 1;
            }
        }
        return size;
    }
}
