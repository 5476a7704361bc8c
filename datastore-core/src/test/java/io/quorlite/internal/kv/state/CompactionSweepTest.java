package io.quorlite.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.ScheduledSteps;
import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a sweep leaves time for writes, and that it finishes. */
final class CompactionSweepTest {
    private static final int VERSIONS = 2_000;

    @TempDir
    private Path directory = Path.of("");

    private final ScheduledSteps steps = new ScheduledSteps();
    private final List<Throwable> failures = new ArrayList<>();
    private StoreState state;
    private CompactionSweep sweep;
    private long revision = 1;
    private long index;

    @BeforeEach
    void open() throws IOException {
        Files.createDirectories(directory.resolve("db"));
        state = new StoreState(SqliteStores.FACTORY, directory.resolve("quorlite.db"), 1, 1, failures::add);
        sweep = new CompactionSweep(state, steps, System::nanoTime, failures::add);
        for (int i = 0; i < VERSIONS; i++) {
            put();
        }
    }

    @AfterEach
    void close() {
        steps.shutdownNow();
        state.close();
        assertThat(failures).isEmpty();
    }

    @Test
    void doesNotPauseWhileNothingIsWritten() {
        compact();
        sweep.compacted();

        steps.runAll();

        assertThat(steps.pauses).hasSizeGreaterThan(VERSIONS / 200);
        // The first slice cannot know yet that writes have stopped.
        assertThat(steps.pauses.subList(2, steps.pauses.size())).containsOnly(0L);
        assertThat(isPending()).isFalse();
    }

    @Test
    void pausesBetweenSlicesWhileWritesArrive() {
        compact();
        sweep.compacted();

        for (int slices = 0; slices < 5; slices++) {
            put();
            steps.runOne();
        }

        assertThat(steps.pauses.subList(1, steps.pauses.size())).hasSize(5).allMatch(pause -> pause > 0);
        assertThat(isPending()).isTrue();
    }

    /** Otherwise a few writes a second would keep the sweep at a thirtieth of its speed. */
    @Test
    void pausesBrieflyAfterOneWrite() {
        AtomicLong clock = new AtomicLong();
        sweep = new CompactionSweep(
                state, steps, () -> clock.addAndGet(TimeUnit.MILLISECONDS.toNanos(2)), failures::add);
        compact();
        sweep.compacted();
        steps.runOne();

        put();
        steps.runOne();

        assertThat(steps.pauses).last().isEqualTo(TimeUnit.MILLISECONDS.toNanos(5));
    }

    /** Otherwise each compaction would leave more to sweep than the previous one. */
    @Test
    void isFasterThanWritesAtFullLoad() {
        compact();
        sweep.compacted();

        for (int slices = 0; slices < 5; slices++) {
            long startNanos = System.nanoTime();
            steps.runOne();
            for (int i = 0; i < 1_000; i++) {
                put();
            }
            steps.runOne();

            long pauseNanos = steps.pauses.get(steps.pauses.size() - 1);
            assertThat(pauseNanos)
                    // fewer than 100 revisions are written in this time
                    .isLessThan((System.nanoTime() - startNanos) / 10);
        }
    }

    @Test
    void sweptCompletesWhenAllObsoleteRowsAreDeleted() {
        compact();
        sweep.compacted();
        CompletableFuture<Void> swept = sweep.swept();

        while (!swept.isDone()) {
            assertThat(isPending()).isTrue();
            put();
            steps.runOne();
        }

        assertThat(isPending()).isFalse();
        assertThat(steps.waiting).isEmpty();
    }

    private boolean isPending() {
        return state.use(store -> store.isCompactionPending());
    }

    /** Writes another version of the single test key. */
    private void put() {
        revision++;
        Bytes key = Bytes.wrap(new byte[] {'k'});
        state.write((store, machine) -> {
            store.begin();
            store.keySpace()
                    .append(
                            new Revision(revision, 0),
                            new KeyValue(key, Bytes.wrap(new byte[100]), 2, revision, revision - 1, 0));
            store.keySpace().complete(revision);
            store.commit(++index, 1, 0);
        });
    }

    private void compact() {
        state.write((store, machine) -> {
            store.begin();
            store.keySpace().compact(revision);
            store.commit(++index, 1, 0);
        });
    }
}
