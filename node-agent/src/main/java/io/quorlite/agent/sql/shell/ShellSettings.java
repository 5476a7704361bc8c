package io.quorlite.agent.sql.shell;

/**
 * The output settings of the SQL shell.
 *
 * @param headers whether to print column names, in modes that have a header line
 * @param cellWidth the maximum number of characters shown per table cell, or 0 for no limit
 * @param lineWidth the terminal width that tables are fitted to, or 0 for no limit
 * @param terminal whether the output goes to a terminal
 * @param ellipsis the marker for truncated text
 */
public record ShellSettings(
        Mode mode, boolean headers, int cellWidth, int lineWidth, boolean terminal, String ellipsis) {
    private static final int TERMINAL_CELL_WIDTH = 80;

    /**
     * Returns the settings for an interactive terminal.
     *
     * @param symbols whether the terminal can display non-ASCII characters
     */
    public static ShellSettings forTerminal(Mode mode, boolean symbols) {
        return new ShellSettings(mode, true, TERMINAL_CELL_WIDTH, 0, true, symbols ? "…" : "~");
    }

    /** Returns the settings for a file or pipe, which truncate nothing. */
    public static ShellSettings forPipe(Mode mode, boolean headers) {
        return new ShellSettings(mode, headers, 0, 0, false, "");
    }

    /**
     * Returns a copy of these settings that records whether the output goes to a terminal, where control characters
     * must be escaped.
     *
     * @param shown whether the output goes to a terminal, which is possible even if the input is a script
     */
    public ShellSettings onTerminal(boolean shown) {
        return new ShellSettings(mode, headers, cellWidth, lineWidth, shown, ellipsis);
    }

    ShellSettings with(Mode other) {
        return new ShellSettings(other, headers, cellWidth, lineWidth, terminal, ellipsis);
    }

    public ShellSettings withHeaders(boolean shown) {
        return new ShellSettings(mode, shown, cellWidth, lineWidth, terminal, ellipsis);
    }

    ShellSettings withLineWidth(int columns) {
        return new ShellSettings(mode, headers, cellWidth, columns, terminal, ellipsis);
    }

    ShellSettings withCellWidth(int characters) {
        return new ShellSettings(mode, headers, characters, lineWidth, terminal, ellipsis);
    }
}
