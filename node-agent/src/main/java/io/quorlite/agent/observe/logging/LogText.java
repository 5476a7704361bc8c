package io.quorlite.agent.observe.logging;

/**
 * Sanitizes log text, which may contain untrusted names, paths and messages. Prevents forged log lines, terminal escape
 * sequences and excessively long output.
 */
final class LogText {
    static final int MESSAGE_LENGTH_MAX = 4_000;
    static final int STACK_LENGTH_MAX = 16_000;

    private LogText() {}

    static String shortened(String text, int lengthMax) {
        int more = text.length() - lengthMax;
        return more <= 0 ? text : text.substring(0, lengthMax) + "… (" + more + " more)";
    }

    /**
     * Replaces non-printable characters with Unicode escapes.
     *
     * @param allowed the non-printable characters to leave unchanged
     */
    static String printable(String text, String allowed) {
        StringBuilder printable = new StringBuilder(text.length());
        text.codePoints().forEach(c -> {
            if (isPrintable(c) || allowed.indexOf(c) >= 0) {
                printable.appendCodePoint(c);
            } else {
                printable.append(String.format("\\u%04x", c));
            }
        });
        return printable.toString();
    }

    /** Returns {@code text} as a quoted JSON string, with non-printable characters escaped losslessly. */
    static String quoted(String text) {
        StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
        text.codePoints().forEach(c -> {
            if (c == '"' || c == '\\') {
                quoted.append('\\').appendCodePoint(c);
            } else if (isPrintable(c)) {
                quoted.appendCodePoint(c);
            } else {
                for (char unit : Character.toChars(c)) {
                    quoted.append(String.format("\\u%04x", (int) unit));
                }
            }
        });
        return quoted.append('"').toString();
    }

    private static boolean isPrintable(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT, // includes bidirectional overrides
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }
}
