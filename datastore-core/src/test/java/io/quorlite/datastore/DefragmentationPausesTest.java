package io.quorlite.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.kv.state.CompactionSweep;
import io.quorlite.internal.kv.state.Defragmentation;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.SqliteStores;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that defragmentation leaves time for writes during a long read. */
final class DefragmentationPausesTest {
    /** How long each attempt to truncate the WAL blocks the writer. */
    private static final long TRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    @TempDir
    private Path directory = Path.of("");

    private final ScheduledSteps steps = new ScheduledSteps();
    private final List<Throwable> failures = new ArrayList<>();
    private StoreState state;

    @BeforeEach
    void open() throws IOException {
        state = new StoreState(SqliteStores.FACTORY, file(), 1, 1, failures::add);
    }

    @AfterEach
    void close() {
        steps.shutdownNow();
        state.close();
        assertThat(failures).isEmpty();
    }

    private Path file() {
        return directory.resolve("quorlite.db");
    }

    @Test
    void backsOffWhileLongReadBlocksWalTruncation() throws Exception {
        Defragmentation defragmentation = new Defragmentation(
                state,
                new CompactionSweep(state, steps, System::nanoTime, failures::add),
                () -> false,
                steps,
                failures::add);
        CompletableFuture<DefragmentResult> given = defragmentation.start(Duration.ofHours(1));
        try (Connection reader = DriverManager.getConnection("jdbc:sqlite:" + file());
                Statement statement = reader.createStatement();
                ResultSet row = statement.executeQuery("SELECT name FROM sqlite_schema")) {
            assertThat(row.next()).isTrue(); // more rows follow, so the read stays open
            state.write((store, machine) -> {
                store.begin();
                store.commit(1, 1, 0);
            });
            long pause = 0;
            for (int step = 0; step < 10 && pause < 10 * TRY_NANOS; step++) {
                steps.runOne();
                pause = steps.pauses.get(steps.pauses.size() - 1);
            }
            assertThat(pause).isGreaterThanOrEqualTo(10 * TRY_NANOS);
            assertThat(given).isNotDone();
        }

        steps.runAll();

        assertThat(given.join().complete()).isTrue();
    }
}
