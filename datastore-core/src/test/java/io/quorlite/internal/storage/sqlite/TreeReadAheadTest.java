package io.quorlite.internal.storage.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TreeReadAheadTest {
    private static final int PAGE_BYTES = 512;
    private static final int ROOT = 2;
    private static final int BATCH = 100;

    private final List<Long> leavesRightToLeft = new ArrayList<>();
    private Path file;

    @BeforeEach
    void createTreeOfThreeLevels(@TempDir Path directory) throws SQLException {
        file = directory.resolve("copy.db");
        try (Connection connection = DatabaseCopies.openForChange(file);
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("PRAGMA page_size = " + PAGE_BYTES);
            statement.executeUpdate("CREATE TABLE t (id INTEGER PRIMARY KEY, value BLOB)");
            statement.executeUpdate("WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 1500)"
                    + " INSERT INTO t SELECT i, zeroblob(400) FROM n");
            try (ResultSet rows = statement.executeQuery(
                    "SELECT pageno FROM dbstat WHERE name = 't' AND pagetype = 'leaf' ORDER BY path DESC")) {
                while (rows.next()) {
                    leavesRightToLeft.add(rows.getLong(1));
                }
            }
        }
    }

    @Test
    void readsBatchesFromRightToLeftAndEachBatchForwards() throws IOException {
        int read = 0;
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            TreeReadAhead ahead = new TreeReadAhead(in, PAGE_BYTES, ROOT);
            for (long[] batch = ahead.advance(BATCH); batch.length > 0; batch = ahead.advance(BATCH)) {
                assertThat(batch)
                        .isSorted()
                        .hasSizeLessThanOrEqualTo(BATCH)
                        .containsExactlyInAnyOrder(leavesRightToLeft
                                .subList(read, read + batch.length)
                                .toArray(Long[]::new));
                read += batch.length;
            }
        }
        assertThat(read).isEqualTo(1500);
    }

    @Test
    void acceptsCorruptInteriorPages() throws IOException {
        byte[] intact = Files.readAllBytes(file);
        int root = (ROOT - 1) * PAGE_BYTES;
        Random random = new Random(1);
        for (int attempt = 0; attempt < 50; attempt++) {
            byte[] corrupt = intact.clone();
            byte[] noise = new byte[PAGE_BYTES - 1];
            random.nextBytes(noise);
            ByteBuffer.wrap(corrupt).put(root + 1, noise).putInt(root + 8, attempt % 3); // page 0, page 1, or a cycle
            Files.write(file, corrupt);
            try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
                long[] leaves = new TreeReadAhead(in, PAGE_BYTES, ROOT).advance(BATCH);
                assertThat(Arrays.stream(leaves)).hasSizeLessThanOrEqualTo(BATCH);
            }
        }
    }
}
