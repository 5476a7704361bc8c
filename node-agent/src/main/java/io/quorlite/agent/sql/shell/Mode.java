package io.quorlite.agent.sql.shell;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Locale;

/** The formats in which the SQL shell prints query results. */
public enum Mode {
    TABLE,
    CSV,
    JSON,
    LINE;

    /** Returns the lower-case name that {@code .mode} accepts. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Mode parse(String word) {
        return Arrays.stream(values())
                .filter(mode -> mode.word().equalsIgnoreCase(word))
                .findFirst()
                .orElseThrow(() -> new AgentException(
                        ErrorKind.USAGE, ".mode takes table, csv, json or line, not '" + word + "'"));
    }

    RowsWriter writer(PrintWriter out, ShellSettings settings) {
        return switch (this) {
            case TABLE -> new TableWriter(out, settings);
            case CSV -> new CsvWriter(out, settings);
            case JSON -> new JsonResultWriter(out);
            case LINE -> new LineWriter(out);
        };
    }
}
