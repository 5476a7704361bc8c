package io.quorlite.internal.kvstore.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.kvstore.StoreFixture;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.storage.sqlite.Checkpointer;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.PinnedFile;
import io.quorlite.testing.Polling;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PinnedDatabaseTest {
    private static final int KEYS = 60;

    @TempDir
    Path directory;

    private StoreFixture fixture;

    @BeforeEach
    void fill() {
        fixture = new StoreFixture(directory.resolve("store.db"));
        overwrite(FileFault.VALUE);
    }

    @AfterEach
    void close() {
        fixture.close();
        assertThat(fixture.fatal).isEmpty();
    }

    @Test
    void fileHasStateOfPinDespiteLaterWritesCompactionsAndCheckpoints() throws Exception {
        String pinned = fixture.dump(KeySpace.LATEST);
        long index = fixture.store.position().appliedIndex();
        try (PinnedFile pin = pin()) {
            byte[] before = bytes(pin);

            overwrite("small");
            fixture.compact(fixture.store.position().revision());
            fixture.sweep();
            fixture.store.persist();
            assertThat(fixture.store.releaseWal()).isFalse();

            assertThat(bytes(pin)).isEqualTo(before);
            assertThat(PinnedDatabase.position(pin).appliedIndex()).isEqualTo(index);
            Store.VerifiedCopy copy = SqliteStores.FACTORY.prepare(Files.write(directory.resolve("copy"), before));
            copy.install(directory.resolve("other.db"));
        }
        try (StoreFixture other = new StoreFixture(directory.resolve("other.db"))) {
            assertThat(other.dump(KeySpace.LATEST)).isEqualTo(pinned);
        }
        assertThat(fixture.store.releaseWal()).isTrue();
    }

    @Test
    void olderReaderPreventsPin() throws Exception {
        fixture.store.save();
        try (Connection reader = DriverManager.getConnection("jdbc:sqlite:" + fixture.file);
                Statement statement = reader.createStatement();
                ResultSet rows = statement.executeQuery("SELECT revision FROM history")) {
            assertThat(rows.next()).isTrue();
            fixture.txn("later=1");

            assertThat(fixture.store.pin()).isNull();
        }
        pin().close();
    }

    @Test
    void closingStoreReleasesPin() throws Exception {
        PinnedFile pin = pin();
        fixture.txn("later=1");

        fixture.reopen();

        assertThatThrownBy(() -> bytes(pin)).hasMessageContaining("no longer pinned");
        assertThat(fixture.dump(KeySpace.LATEST)).contains("later=1");
    }

    @Test
    void reportsWalGrowthAndCheckpointsAfterRelease() throws Exception {
        fixture.store.minimizeDiskUse(true);
        long fileBytes;
        try (PinnedFile pin = pin()) {
            fileBytes = pin.length();
            assertThat(pin.walShare()).isLessThan(1);

            overwrite("x".repeat((int) (2 * Checkpointer.WAL_BYTES_LOW_DISK / KEYS)));
            fixture.store.save();

            assertThat(pin.walShare()).isGreaterThan(1);
            assertThat(fixture.file).hasSize(fileBytes);
        }
        Polling.await("a checkpoint", () -> Files.size(fixture.file) > fileBytes);
        Polling.await("a small WAL", () -> {
            overwrite(FileFault.VALUE.repeat(10));
            fixture.store.save();
            return Files.size(DatabaseFiles.sibling(fixture.file, "-wal")) < 2 * Checkpointer.WAL_BYTES_LOW_DISK;
        });
    }

    /** Without the locks, another process that opens the database would delete its WAL on close. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void interruptedReaderAndReleaseKeepPosixLocks() throws Exception {
        List<String> before = posixLocks();
        try (PinnedFile pin = pin()) {
            Thread.currentThread().interrupt();
            try {
                bytes(pin);
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
        }
        assertThat(posixLocks()).isNotEmpty().isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource
    void receiverRejectsCorruptFile(FileFault fault) throws Exception {
        Path copy = directory.resolve("copy");
        try (PinnedFile pin = pin()) {
            Files.write(copy, bytes(pin));
        }
        fault.injectInto(copy);
        if (fault != FileFault.VALUE_BIT) {
            try (Connection connection = DatabaseCopies.open(copy);
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery(
                            "SELECT sum(value = CAST('" + FileFault.VALUE + "' AS BLOB)) FROM history")) {
                assertThat(rows.getInt(1)).as("intact rows").isEqualTo(KEYS);
            }
        }

        assertThatThrownBy(() -> SqliteStores.FACTORY.prepare(copy)).isInstanceOf(CorruptDatabaseException.class);
    }

    private List<String> posixLocks() throws IOException {
        String inode = ":" + Files.getAttribute(fixture.file, "unix:ino") + " ";
        return Files.readAllLines(Path.of("/proc/locks")).stream()
                .filter(lock -> lock.contains(inode))
                .map(lock -> lock.substring(lock.indexOf(':')))
                .distinct()
                .toList();
    }

    private void overwrite(String value) {
        for (int i = 0; i < KEYS; i++) {
            fixture.txn("k" + i + "=" + value);
        }
    }

    private PinnedFile pin() throws IOException {
        return Objects.requireNonNull(fixture.store.pin());
    }

    private static byte[] bytes(PinnedFile pin) throws IOException {
        ByteBuffer all = ByteBuffer.allocate((int) pin.length());
        pin.read(all, 0);
        return all.array();
    }
}
