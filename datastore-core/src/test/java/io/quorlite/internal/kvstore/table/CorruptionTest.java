package io.quorlite.internal.kvstore.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.kvstore.SqliteStore;
import io.quorlite.internal.kvstore.StoreFixture;
import io.quorlite.internal.kvstore.file.CopyVerifier;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.system.SystemRecord;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Full;
import io.quorlite.testing.Seeds;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Corrupts the database file and checks that the store either returns correct data or fails. */
class CorruptionTest {
    private static final long SEED = 20261120 + Seeds.first();

    @TempDir
    Path directory;

    private Path file;
    private String intact;
    private StorePosition position;

    @BeforeEach
    void fill() throws IOException {
        file = directory.resolve("store.db");
        Random random = new Random(SEED);
        try (StoreFixture fixture = new StoreFixture(file)) {
            for (int i = 0; i < 120; i++) {
                int n = i;
                int bytes = i % 10 == 0 ? 9000 : random.nextInt(300); // some values need overflow pages
                fixture.batch(() -> {
                    KeySpace keys = fixture.store.keySpace();
                    Bytes key = Bytes.utf8("/registry/things/" + n % 50);
                    Bytes value = Bytes.utf8(Integer.toString(n, 36).repeat(bytes));
                    long main = keys.currentRevision() + 1;
                    keys.append(new Revision(main, 0), StoreFixture.put(keys, key, value, n % 3));
                    keys.complete(main);
                    fixture.store.saveLease(new Lease(1 + n % 3, 60 + n, n));
                    fixture.store.saveRecord(new SystemRecord("node/" + n % 20, value, 1 + n / 20));
                });
            }
            fixture.txn("-/registry/things/7");
            fixture.compact(30);
            fixture.sweep();
            fixture.reopen();
            position = fixture.store.position();
            intact = everything(fixture.store);
        }
    }

    private String everything(SqliteStore store) {
        StringBuilder text = new StringBuilder();
        text.append(store.position());
        store.restoreLeases(text::append, (key, lease) -> text.append(key).append(lease));
        text.append(store.takeRecords());
        for (long revision : new long[] {30, 60, KeySpace.LATEST}) {
            store.read(keys -> {
                keys.scan(KeyRange.all(), revision, true, kv -> {
                    text.append(kv);
                    return true;
                });
                return true;
            });
        }
        store.history(30, 1000, key -> true, true, 1000, Long.MAX_VALUE)
                .events()
                .forEach(text::append);
        return text.append(store.hash(0)).toString();
    }

    private static void flip(Path path, long at, int bit) throws IOException {
        try (RandomAccessFile raw = new RandomAccessFile(path.toFile(), "rw")) {
            raw.seek(at);
            int old = raw.read();
            raw.seek(at);
            raw.write(old ^ 1 << bit);
        }
    }

    @Test
    @Full
    void verificationFindsEveryFlipThatChangesARow() throws Exception {
        Random random = new Random(SEED);
        List<String> rows = allRows(file);
        int found = 0;
        int flips = Effort.of(3000);
        for (int i = 0; i < flips; i++) {
            long at = (long) (random.nextDouble() * Files.size(file));
            int bit = random.nextInt(8);
            flip(file, at, bit);
            try {
                CopyVerifier.verify(file);
                assertThat(allRows(file))
                        .as("bit %d of byte %d, seed %d", bit, at, SEED)
                        .isEqualTo(rows);
            } catch (StorageException e) {
                found++;
            }
            flip(file, at, bit);
        }
        assertThat(found).isGreaterThan(flips / 2); // most of the file is rows
        assertThat(CopyVerifier.verify(file).position()).isEqualTo(position);
    }

    private static List<String> allRows(Path path) throws Exception {
        List<String> rows = new ArrayList<>();
        try (var connection = DatabaseCopies.open(path)) {
            rows.add(MetaTable.read(connection).toString());
            new HistoryRowReader(connection)
                    .history(0, Long.MAX_VALUE, row -> rows.add(row.packed() + " " + row.withValue()));
            rows.add(SqliteLeases.load(connection, new RecordSum()).toString());
            rows.add(SqliteRecords.load(connection, new RecordSum()).toString());
        }
        return rows;
    }

    @Test
    void storeNeverReturnsDataChangedByBitFlip() throws Exception {
        Random random = new Random(SEED);
        byte[] original = Files.readAllBytes(file);
        int found = 0;
        for (int i = 0; i < 60; i++) {
            int at = random.nextInt(original.length);
            int bit = random.nextInt(8);
            byte[] damaged = original.clone();
            damaged[at] ^= (byte) (1 << bit);
            Path copy = directory.resolve("flip-" + i + ".db");
            Files.write(copy, damaged);
            try (SqliteStore store = SqliteStore.open(copy, 1, e -> {})) {
                assertThat(everything(store))
                        .as("bit %d of byte %d, seed %d", bit, at, SEED)
                        .isEqualTo(intact);
            } catch (StorageException e) {
                found++;
            }
        }
        assertThat(found).isGreaterThan(20);
    }

    @Test
    void detectsCorruptionWhileOpen() throws Exception {
        try (StoreFixture fixture = StoreFixture.withoutRowCache(directory.resolve("live.db"))) {
            fixture.txn("a=needle-needle-needle");
            fixture.txn("b=1");
            for (int i = 0; i < 10; i++) {
                fixture.txn("c=" + "x".repeat(3000)); // so that the page is not written again
            }
            fixture.store.save();
            fixture.store.persist();
            String raw = Files.readString(fixture.file, StandardCharsets.ISO_8859_1);
            flip(fixture.file, raw.indexOf("needle-needle"), 3);
            fixture.txn("b=2"); // invalidates the readers' page caches

            assertThatThrownBy(() -> fixture.dump(KeySpace.LATEST))
                    .isInstanceOf(CorruptDatabaseException.class)
                    .hasMessage("history row 2.0 fails its checksum");
            assertThatThrownBy(() -> fixture.store.hash(0)).isInstanceOf(CorruptDatabaseException.class);
            assertThatThrownBy(() -> fixture.events(2, 4)).isInstanceOf(CorruptDatabaseException.class);
            assertThatThrownBy(() -> fixture.store.verify(0, 100, 1000)).isInstanceOf(CorruptDatabaseException.class);
            long next = fixture.store.verify(Revision.firstOf(3), 100, 4000);
            assertThat(Revision.mainOf(next)).as("after 4,000 bytes").isEqualTo(5);
            assertThat(fixture.store.verify(next, 100, 1 << 20)).isZero();
            assertThat(fixture.events(14, 14)).isEqualTo("b=2@14<b=1@3");
        }
    }

    /** Superseded rows are deleted in runs, and a missing row must not be counted as deleted. */
    @Test
    void compactionDetectsMissingRow() throws Exception {
        for (int lost : List.of(2, 5, 9)) { // the first, a middle and the last row that compaction at 10 removes
            StoreFixture fixture = new StoreFixture(directory.resolve("lost" + lost + ".db"));
            for (int i = 0; i < 10; i++) {
                fixture.txn("a=" + i);
            }
            fixture.store.save();
            try (var connection = DriverManager.getConnection("jdbc:sqlite:" + fixture.file);
                    var statement = connection.createStatement()) {
                assertThat(statement.executeUpdate("DELETE FROM history WHERE revision >> 20 = " + lost))
                        .isOne();
            }
            fixture.compact(10);

            assertThatThrownBy(fixture::sweep)
                    .isInstanceOf(CorruptDatabaseException.class)
                    .hasMessage("history row " + lost + ".0 is missing");
            fixture.store.abandon();
        }
    }

    @Test
    void verifyAndOpenDetectMissingRows() throws Exception {
        for (String loss : List.of(
                "DELETE FROM history WHERE revision >> 20 = 90",
                "DELETE FROM lease WHERE id = 2",
                "DELETE FROM system WHERE name = 'node/3'",
                "DELETE FROM meta")) {
            Path copy = directory.resolve("loss.db");
            Files.copy(file, copy);
            try (var connection = DriverManager.getConnection("jdbc:sqlite:" + copy);
                    var statement = connection.createStatement()) {
                assertThat(statement.executeUpdate(loss)).isPositive();
            }

            assertThatThrownBy(() -> CopyVerifier.verify(copy)).isInstanceOf(CorruptDatabaseException.class);
            assertThatThrownBy(() -> SqliteStore.open(copy, 1, e -> {})).isInstanceOf(CorruptDatabaseException.class);
            for (Path leftover :
                    List.of(copy, DatabaseFiles.sibling(copy, "-wal"), DatabaseFiles.sibling(copy, "-shm"))) {
                Files.deleteIfExists(leftover);
            }
        }
    }
}
