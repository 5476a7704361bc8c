package io.quorlite.benchmarks.sql;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the SQL benchmark.
 *
 * @param directory the directory for all data, on one disk
 * @param words selects the rows whose names contain any of these strings
 * @param seconds the duration of one repetition
 * @param warmUpSeconds the duration of warm-up writes to Quorlite before the first row
 * @param updateSeconds the duration of the long {@code UPDATE} on an otherwise idle machine
 */
record SqlSettings(
        Path nodeAgent,
        @Nullable Path dqlite,
        Path directory,
        List<String> words,
        int pairs,
        double seconds,
        double warmUpSeconds,
        double updateSeconds) {
    static final int NODES = 3;

    boolean wants(String name) {
        return words.stream().anyMatch(name::contains);
    }
}
