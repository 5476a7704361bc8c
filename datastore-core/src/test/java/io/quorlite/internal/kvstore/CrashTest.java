package io.quorlite.internal.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the store contains after a crash or power loss. */
class CrashTest {
    private static final long SEED = 4710 + Seeds.first();

    @TempDir
    Path directory;

    private int crashCount;

    /**
     * Opens the files that a crash left, compares the store with the model, and returns its applied index. Entry i
     * wrote revision i + 1.
     */
    private long openAfterCrash(byte[] file, byte[] wal, NaiveHistory model) throws Exception {
        Path path = directory.resolve("life-" + crashCount++ + ".db");
        Files.write(path, file);
        Files.write(DatabaseFiles.sibling(path, "-wal"), wal);
        try (SqliteStore store = SqliteStore.open(path, 1, e -> {})) {
            long applied = store.position().appliedIndex();
            assertThat(store.position())
                    .isEqualTo(new StorePosition(
                            applied + 1, -1, applied, applied == 0 ? 0 : 1, StoreFixture.stateHashAt(applied), 0));
            String rows = store.read(keys -> StoreFixture.dump(keys, KeySpace.LATEST));
            assertThat(rows).isEqualTo(model.dump(applied + 1));
            return applied;
        }
    }

    @Test
    void powerLossKeepsPrefixWithEverythingPersisted() throws Exception {
        Random random = new Random(SEED);
        NaiveHistory model = new NaiveHistory();
        try (StoreFixture fixture = new StoreFixture(directory.resolve("store.db"))) {
            Path wal = DatabaseFiles.sibling(fixture.file, "-wal");
            write(fixture, model, random, 40);
            assertThat(fixture.store.persist()).isEqualTo(40);
            write(fixture, model, random, 30);
            long persisted = fixture.store.persist();
            byte[] file = Files.readAllBytes(fixture.file);
            write(fixture, model, random, 30);
            byte[] written = Files.readAllBytes(wal);
            assertThat(persisted).isEqualTo(70);
            assertThat(fixture.store.position().appliedIndex()).isEqualTo(100);

            // A killed process loses nothing that was saved.
            assertThat(openAfterCrash(file, written, model)).isEqualTo(100);
            // The checkpoint was complete, so SQLite restarted the WAL, and all of it is newer than the persisted
            // state. A power loss may truncate or corrupt the WAL at any point.
            for (int i = 0; i < 15; i++) {
                int kept = random.nextInt(written.length);
                assertThat(openAfterCrash(file, Arrays.copyOf(written, kept), model))
                        .isBetween(persisted, 100L);
                byte[] rubbish = written.clone();
                rubbish[kept] ^= 0x10;
                assertThat(openAfterCrash(file, rubbish, model)).isBetween(persisted, 100L);
            }
        }
    }

    @Test
    void persistedDataSurvivesIfReaderBlockedCheckpoint() throws Exception {
        NaiveHistory model = new NaiveHistory();
        Random random = new Random(SEED);
        try (StoreFixture fixture = StoreFixture.withoutRowCache(directory.resolve("store.db"))) {
            Path wal = DatabaseFiles.sibling(fixture.file, "-wal");
            write(fixture, model, random, 10);
            fixture.store.read(keys -> {
                StoreFixture.dump(keys, KeySpace.LATEST);
                // The second query opens a read transaction, which pins its snapshot of the database.
                StoreFixture.dump(keys, KeySpace.LATEST);
                write(fixture, model, random, 10);
                try {
                    assertThat(fixture.store.persist()).isEqualTo(20);
                    int synced = (int) Files.size(wal);
                    write(fixture, model, random, 10);
                    byte[] file = Files.readAllBytes(fixture.file);
                    byte[] written = Files.readAllBytes(wal);
                    assertThat(openAfterCrash(file, written, model)).isEqualTo(30);
                    assertThat(openAfterCrash(file, Arrays.copyOf(written, synced), model))
                            .isEqualTo(20);
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
                return true;
            });
        }
    }

    private static void write(StoreFixture fixture, NaiveHistory model, Random random, int transactions) {
        for (int i = 0; i < transactions; i++) {
            long main = fixture.txn("k" + random.nextInt(20) + "=" + "v".repeat(random.nextInt(600)));
            fixture.store
                    .history(main, main, key -> true, false, 1, 1)
                    .events()
                    .forEach(event -> model.add(event.kv()));
            if (random.nextInt(4) == 0) {
                fixture.store.save();
            }
        }
        fixture.store.save();
    }

    /** The lost batches are replayed from the Raft log. */
    @Test
    void killLosesUnsavedBatchesAtomically() throws Exception {
        Path file = directory.resolve("store.db");
        try (StoreFixture fixture = new StoreFixture(file)) {
            fixture.txn("a=1");
            fixture.store.save();
            fixture.txn("a=2");
            fixture.txn("b=1");
            assertThat(fixture.store.isUnsaved()).isTrue();
            assertThat(fixture.dump(KeySpace.LATEST)).isEqualTo("a=2@3 b=1@4");
            assertThat(fixture.store.persist()).as("what the log may forget").isEqualTo(1);
            fixture.store.abandon();

            fixture.store = SqliteStore.open(file, 2, fixture.fatal::add);

            assertThat(fixture.store.position().appliedIndex()).isEqualTo(1);
            assertThat(fixture.dump(KeySpace.LATEST)).isEqualTo("a=1@2");
            fixture.txn("a=2");
            fixture.txn("b=1");
            fixture.store.save();
            assertThat(fixture.store.isUnsaved()).isFalse();
            assertThat(fixture.dump(KeySpace.LATEST)).isEqualTo("a=2@3 b=1@4");
        }
    }

    @Test
    void abandonDiscardsIncompleteBatch() throws Exception {
        Path file = directory.resolve("store.db");
        try (StoreFixture fixture = new StoreFixture(file)) {
            fixture.txn("a=1");
            fixture.store.save();
            fixture.store.begin();
            fixture.change("a=2");
            fixture.store.save();
            fixture.store.abandon();
            assertThat(Files.size(DatabaseFiles.sibling(file, "-wal"))).isPositive();

            fixture.store = SqliteStore.open(file, 2, fixture.fatal::add);

            assertThat(fixture.dump(KeySpace.LATEST)).isEqualTo("a=1@2");
            assertThat(fixture.store.position().appliedIndex()).isEqualTo(1);
        }
    }

    @Test
    void opensEmptyFileLeftByCrashDuringCreation() throws Exception {
        Path file = directory.resolve("store.db");
        Files.createFile(file);

        try (StoreFixture fixture = new StoreFixture(file)) {
            fixture.txn("a=1");
            assertThat(fixture.dump(KeySpace.LATEST)).isEqualTo("a=1@2");
        }
    }
}
