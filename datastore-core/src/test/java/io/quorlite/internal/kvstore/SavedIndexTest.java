package io.quorlite.internal.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.internal.kvstore.saved.SavedIndex;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.testing.Full;
import io.quorlite.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A test proves that startup does not scan the table by making one old row fail its checksum: a store that scans the
 * row does not open.
 */
class SavedIndexTest {
    private static final List<String> INDEX_FILES = List.of(".keys", ".keys-deleted");

    @TempDir
    Path directory;

    private StoreFixture fixture;
    private Random random = new Random(1);

    @BeforeEach
    void open() {
        fixture = StoreFixture.withSavedIndexFrom(directory.resolve("quorlite.db"), 0);
    }

    @AfterEach
    void close() {
        fixture.store.abandon();
    }

    static long[] seeds() {
        return Seeds.take(40);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Full
    void loadsTheSameStoreAsAScanAfterCrashesDuringWritesSweepsAndRewrites(long seed) throws Exception {
        random = new Random(seed);
        fixture.txn("canary=");
        write(300);
        kill();
        corruptCanary();
        fixture.store = fixture.open();
        for (int round = 0; round < 12; round++) {
            write(random.nextInt(400));
            long revision = fixture.store.position().revision() - random.nextInt(50);
            if (revision > fixture.store.position().compactRevision()) {
                fixture.compact(revision);
            }
            for (int steps = random.nextInt(16); steps > 0; steps--) {
                fixture.store.compactStep(1 + random.nextInt(150));
                write(random.nextInt(40));
            }
            kill();
            fixture.store = fixture.open();
            assertEqualsScan();
        }
    }

    @Test
    void keepsNoFilesForASmallStoreAndScansOnlyTheRowsFromThatTime() throws Exception {
        fixture.close();
        Path small = Files.createDirectory(directory.resolve("small"));
        fixture = StoreFixture.withSavedIndexFrom(small.resolve("quorlite.db"), 200 << 10);
        write(600);
        fixture.reopen();
        assertThat(file(".keys")).doesNotExist();

        fixture.txn("large=" + "v".repeat(300 << 10));
        fixture.txn("canary=");
        write(600);
        kill();
        corruptCanary();
        fixture.store = fixture.open();
        assertEqualsScan();

        fixture.txn("-large");
        compactAll();
        assertThat(file(".keys")).doesNotExist();
        assertThat(file(".keys-deleted")).doesNotExist();
    }

    @Test
    void firstScanOfAnOldDirectoryWritesTheSavedIndex() throws Exception {
        fixture.txn("canary=");
        write(600);
        fixture.close();
        new SavedIndex(fixture.file).discard();

        fixture.store = fixture.open();

        assertRestartsWithoutScan();
    }

    @Test
    void installingASnapshotWritesItsSavedIndex() throws Exception {
        write(600);
        Path snapshot = directory.resolve("snapshot");
        try (StoreFixture leader = new StoreFixture(directory.resolve("leader.db"))) {
            leader.txn("canary=", "large=" + "v".repeat((int) SavedIndex.DATABASE_BYTES_MIN));
            leader.store.copyTo(snapshot);
        }
        fixture.store.abandon();

        SqliteStores.install(snapshot, fixture.file, Throttle.none());

        corruptCanary();
        fixture.store = fixture.open();
        assertThat(fixture.store.position().revision()).isEqualTo(2);
        assertThat(fixture.store.space(KeyRange.prefix(Bytes.utf8("large"))))
                .isEqualTo(new SpaceUsage(1, 1, 64 + 5 + SavedIndex.DATABASE_BYTES_MIN));
    }

    @Test
    void rewriteRemovesTheHeadsOfDeletedRows() throws Exception {
        fixture.txn("canary=", "long".repeat(10_000) + "=");
        write(6_000);
        long before = Files.size(file(".keys"));

        compactAll();

        assertThat(Files.size(file(".keys"))).isLessThan(before / 2);
        assertThat(file(".keys-deleted")).isEmptyFile();
        assertThat(file(".keys-new")).doesNotExist();
        write(300);
        assertRestartsWithoutScan();
    }

    @Test
    void dropsHeadsAndDeletionsThatAPowerLossLeftAheadOfTheDatabase() throws Exception {
        fixture.txn("canary=");
        for (int i = 0; i < 20; i++) {
            fill("stable" + i, 200);
        }
        write(100);
        fixture.store.save();
        Path synced = directory.resolve("synced");
        fixture.store.copyTo(synced);
        write(600);
        compactAll();
        assertThat(file(".keys-deleted")).isNotEmptyFile();
        kill();
        DatabaseFiles.replace(synced, fixture.file);
        corruptCanary();

        fixture.store = fixture.open();

        assertEqualsScan();
        write(900); // other rows at the same revisions
        kill();
        fixture.store = fixture.open();
        assertEqualsScan();
    }

    @Test
    void catchesUpWithWritesOfAReleaseWithoutSavedIndex() throws Exception {
        fixture.txn("canary=");
        write(600);

        withoutUpdatingTheIndexFiles(() -> write(600));

        assertRestartsWithoutScan();
    }

    @Test
    void scansAfterACompactionByAReleaseWithoutSavedIndex() throws Exception {
        fixture.txn("canary=");
        write(600);

        withoutUpdatingTheIndexFiles(this::compactAll);

        assertEqualsScan();
        write(300);
        assertRestartsWithoutScan();
    }

    @Test
    void rejectsTheSavedIndexOfADatabaseThatDiffersInOneKey() throws Exception {
        try (StoreFixture other = StoreFixture.withSavedIndexFrom(directory.resolve("other.db"), 0)) {
            other.txn("theirs=1");
        }
        fixture.txn("ours=1");
        fixture.close();
        Files.copy(directory.resolve("other.db.keys"), file(".keys"), StandardCopyOption.REPLACE_EXISTING);

        fixture.store = fixture.open();

        assertThat(fixture.dump(KeySpace.LATEST)).isEqualTo("ours=1@2");
    }

    @Test
    void survivesTornAndCorruptFiles() throws Exception {
        fill("stable", 1_000);
        write(300);
        compactAll();
        fixture.reopen();
        String expected = state(fixture);
        for (String suffix : INDEX_FILES) {
            fixture.close();
            byte[] heads = Files.readAllBytes(file(".keys"));
            byte[] deletions = Files.readAllBytes(file(".keys-deleted"));
            for (int i = 0; i < 12; i++) {
                Files.write(file(".keys"), heads);
                Files.write(file(".keys-deleted"), deletions);
                byte[] bytes = Files.readAllBytes(file(suffix));
                int at = i < 6 ? 2 * i : random.nextInt(bytes.length);
                bytes[at] ^= (byte) (1 << random.nextInt(8));
                Files.write(file(suffix), i % 3 == 0 ? Arrays.copyOf(bytes, at) : bytes);
                fixture.store = fixture.open();
                assertThat(state(fixture)).isEqualTo(expected);
                fixture.close();
            }
            Files.write(file(".keys"), heads);
            Files.write(file(".keys-deleted"), deletions);
            fixture.store = fixture.open();
        }
    }

    @Test
    void storeContinuesIfTheSavedIndexCannotBeWritten() throws Exception {
        write(900);
        Files.createDirectory(file(".keys-new"));

        compactAll();
        write(300);

        assertThat(file(".keys")).doesNotExist();
        assertThat(fixture.fatal).isEmpty();
        fixture.reopen();
        assertEqualsScan();
    }

    @Test
    void scrubFindsACorruptRowThatStartupNoLongerReads() throws Exception {
        fixture.txn("canary=");
        write(300);
        assertRestartsWithoutScan();

        assertThatThrownBy(() -> scrub(0))
                .isInstanceOf(CorruptDatabaseException.class)
                .hasMessage("history row 2.0 fails its checksum");
    }

    @Test
    void scrubFindsAMissingRowThatStartupNoLongerMisses() throws Exception {
        fixture.txn("first=", "canary=");
        write(300);
        fixture.close();
        execute(fixture.file, "DELETE FROM history WHERE key = CAST('canary' AS BLOB)");
        fixture.store = fixture.open();

        assertThatThrownBy(() -> scrub(0))
                .isInstanceOf(CorruptDatabaseException.class)
                .hasMessageContaining("does not match the totals");
    }

    @Test
    void scrubPassesWhileACompactionDeletesRowsOnBothSidesOfIt() {
        write(900);
        fixture.store.save();
        long next = fixture.store.verify(0, 400, Long.MAX_VALUE);
        write(300);
        compactAll();

        assertThat(next).isPositive();
        scrub(next);
    }

    private void scrub(long from) {
        long next = from;
        do {
            next = fixture.store.verify(next, 50, Long.MAX_VALUE);
        } while (next != 0);
    }

    /** Writes {@code rows} random puts and deletions of 100 keys in one batch, with up to three in a transaction. */
    private void write(int rows) {
        KeySpace keys = fixture.store.keySpace();
        fixture.batch(() -> {
            for (int left = rows; left > 0; ) {
                long main = keys.currentRevision() + 1;
                for (int sub = 0, changes = 1 + random.nextInt(3); sub < changes; sub++, left--) {
                    Bytes key = Bytes.utf8("/registry/" + random.nextInt(100));
                    long lease = random.nextInt(4) == 0 ? random.nextLong() : 0;
                    keys.append(
                            new Revision(main, sub),
                            keys.latest(key) != null && random.nextInt(4) == 0
                                    ? KeyValue.tombstone(key, main)
                                    : StoreFixture.put(keys, key, Bytes.utf8("v" + left), lease));
                }
                keys.complete(main);
            }
        });
    }

    private void fill(String prefix, int keys) {
        fixture.txn(
                LongStream.range(0, keys).mapToObj(i -> prefix + "/" + i + "=").toArray(String[]::new));
    }

    private void compactAll() {
        fixture.compact(fixture.store.position().revision());
        while (!fixture.store.compactStep(200)) {
            // run to completion
        }
    }

    /** Stops the store as {@code kill -9} does, in the middle of a batch. */
    private void kill() {
        fixture.store.save();
        write(random.nextInt(300));
        fixture.store.abandon();
    }

    private void withoutUpdatingTheIndexFiles(Runnable changes) throws IOException {
        fixture.reopen();
        List<byte[]> before = new ArrayList<>();
        for (String suffix : INDEX_FILES) {
            before.add(Files.readAllBytes(file(suffix)));
        }
        changes.run();
        fixture.close();
        for (String suffix : INDEX_FILES) {
            Files.write(file(suffix), before.remove(0));
        }
        fixture.store = fixture.open();
    }

    private void assertRestartsWithoutScan() throws Exception {
        kill();
        corruptCanary();
        fixture.store = fixture.open();
        assertEqualsScan();
    }

    private void corruptCanary() throws SQLException {
        execute(fixture.file, "UPDATE history SET version = 7 WHERE key = CAST('canary' AS BLOB)");
    }

    /** Compares the open store with a copy that has no saved index. */
    private void assertEqualsScan() throws Exception {
        Path copy = directory.resolve("scanned.db");
        fixture.store.save();
        fixture.store.copyTo(copy);
        execute(copy, "UPDATE history SET version = 1 WHERE key = CAST('canary' AS BLOB)");
        try (StoreFixture scanned = StoreFixture.withSavedIndexFrom(copy, Long.MAX_VALUE)) {
            assertThat(state(fixture)).isEqualTo(state(scanned));
        }
        assertThat(fixture.store.space(KeyRange.all())).isEqualTo(spaceInTable(copy));
        Files.delete(copy);
    }

    private static SpaceUsage spaceInTable(Path database) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database);
                Statement statement = connection.createStatement();
                ResultSet sums = statement.executeQuery("SELECT sum(version > 0), sum(versions), sum(bytes) FROM"
                        + " (SELECT max(revision), version, count(*) AS versions,"
                        + " sum(64 + length(key) + length(value)) AS bytes FROM history GROUP BY key)")) {
            sums.next();
            return new SpaceUsage(sums.getLong(1), sums.getLong(2), sums.getLong(3));
        }
    }

    /** Describes a store that was just opened: its size, leased keys, and oldest and newest readable versions. */
    private static String state(StoreFixture opened) {
        List<Object> state = new ArrayList<>(List.of(opened.store.position(), opened.store.indexBytes()));
        opened.store.restoreLeases(lease -> {}, (key, lease) -> state.add(key + ":" + lease));
        for (int i = 0; i < 100; i++) {
            Bytes key = Bytes.utf8("/registry/" + i);
            long oldest = Math.max(1, opened.store.position().compactRevision());
            state.add(opened.store.keySpace().latest(key) + " "
                    + opened.store.keySpace().get(key, oldest));
        }
        return state.toString();
    }

    private static void execute(Path database, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database);
                Statement statement = connection.createStatement()) {
            assertThat(statement.executeUpdate(sql)).isLessThanOrEqualTo(1);
        }
    }

    private Path file(String suffix) {
        return DatabaseFiles.sibling(fixture.file, suffix);
    }
}
