package io.quorlite.agent.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the rows of one result as they arrive. Not thread-safe. */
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
