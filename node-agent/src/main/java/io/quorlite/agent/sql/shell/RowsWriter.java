package io.quorlite.agent.sql.shell;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints the rows of one query result, in one of the SQL shell's output formats, as they arrive. Not thread-safe. */
interface RowsWriter {
    /**
     * Starts a result.
     *
     * @param columns the column names
     */
    void begin(List<String> columns);

    void row(@Nullable Object[] cells);

    void end();
}
