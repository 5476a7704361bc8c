package io.quorlite.node.internal.observe.tracing;

import org.jspecify.annotations.Nullable;

/**
 * A parsed W3C {@code traceparent} header: {@code VERSION-TRACE-PARENT-FLAGS} in hexadecimal. The parser is
 * hand-written because it runs for every call of a client that traces.
 *
 * @param sampled whether the caller records this trace
 */
record TraceContext(String traceId, String parentId, boolean sampled) {
    private static final int TRACE = 3;
    private static final int PARENT = 36;
    private static final int FLAGS = 53;
    private static final int LENGTH = 55;

    /** Parses a header. Returns null if {@code text} is null or malformed. */
    static @Nullable TraceContext parse(@Nullable String text) {
        if (text == null
                || text.length() < LENGTH
                || text.length() > LENGTH && text.charAt(LENGTH) != '-' // later versions may append fields
                || text.startsWith("ff")
                || !isNumber(text, 0, TRACE - 1)
                || !isNumber(text, TRACE, PARENT - 1)
                || !isNumber(text, PARENT, FLAGS - 1)
                || !isNumber(text, FLAGS, LENGTH)) {
            return null;
        }
        String trace = text.substring(TRACE, PARENT - 1);
        String parent = text.substring(PARENT, FLAGS - 1);
        boolean sampled = (Character.digit(text.charAt(LENGTH - 1), 16) & 1) == 1;
        return isZero(trace) || isZero(parent) ? null : new TraceContext(trace, parent, sampled);
    }

    /**
     * Returns whether the range from {@code from} to {@code end} is lower-case hexadecimal and is followed by a hyphen
     * or the end of the text.
     */
    private static boolean isNumber(String text, int from, int end) {
        for (int i = from; i < end; i++) {
            char digit = text.charAt(i);
            if ((digit < '0' || digit > '9') && (digit < 'a' || digit > 'f')) {
                return false;
            }
        }
        return end == text.length() || text.charAt(end) == '-';
    }

    private static boolean isZero(String digits) {
        return digits.chars().allMatch(digit -> digit == '0');
    }
}
