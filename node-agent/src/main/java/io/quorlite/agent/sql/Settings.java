package io.quorlite.agent.sql;

/**
 * The output settings of a shell.
 *
 * @param headers whether to print column names, in modes that have a header line
 * @param cellWidth the number of characters shown per table cell, or 0 for all
 * @param lineWidth the terminal width that tables are fitted to, or 0 for no limit
 * @param terminal whether the output goes to a terminal
 * @param ellipsis the marker for truncated text
 */
public record Settings(Mode mode, boolean headers, int cellWidth, int lineWidth, boolean terminal, String ellipsis) {
    private static final int TERMINAL_CELL_WIDTH = 80;

    /**
     * Returns the settings for an interactive terminal.
     *
     * @param symbols whether the terminal can display non-ASCII characters
     */
    public static Settings forTerminal(Mode mode, boolean symbols) {
        return new Settings(mode, true, TERMINAL_CELL_WIDTH, 0, true, symbols ? "…" : "~");
    }

    /** Returns the settings for a file or pipe, which truncate nothing. */
    public static Settings forPipe(Mode mode, boolean headers) {
        return new Settings(mode, headers, 0, 0, false, "");
    }

    /**
     * Returns a copy with the terminal flag set.
     *
     * @param shown whether the output goes to a terminal, although the shell is not interactive
     */
    public Settings onTerminal(boolean shown) {
        return new Settings(mode, headers, cellWidth, lineWidth, shown, ellipsis);
    }

    Settings with(Mode other) {
        return new Settings(other, headers, cellWidth, lineWidth, terminal, ellipsis);
    }

    public Settings withHeaders(boolean shown) {
        return new Settings(mode, shown, cellWidth, lineWidth, terminal, ellipsis);
    }

    Settings withLineWidth(int places) {
        return new Settings(mode, headers, cellWidth, places, terminal, ellipsis);
    }

    Settings withCellWidth(int characters) {
        return new Settings(mode, headers, characters, lineWidth, terminal, ellipsis);
    }
}
