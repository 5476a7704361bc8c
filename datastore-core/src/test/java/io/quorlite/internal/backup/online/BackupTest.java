package io.quorlite.internal.backup.online;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupTest {
    @TempDir
    Path temp;

    private MemberStore store;
    private Path file;

    @BeforeEach
    void open() throws Exception {
        file = temp.resolve("a backup.db");
        store = DatastoreAccess.open(
                DatastoreConfig.builder(temp.resolve("node")).build(),
                (settings, identity, directory) -> MemoryReplication.single());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void backupHasMetadataAndOpensAsSqliteDatabase() throws Exception {
        put(store, "a", "1");
        long revision = put(store, "a", "2");

        Backup backup = store.backup(file);

        assertThat(backup.revision()).isEqualTo(revision);
        assertThat(backup.clusterId()).isEqualTo(store.status().clusterId());
        assertThat(backup.hash()).isEqualTo(get(store.hash(revision)).hash());
        assertThat(BackupFiles.read(file)).isEqualTo(backup);
        assertThat(BackupFiles.verify(file).backup()).isEqualTo(backup);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        try (Connection database = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            assertThat(text(database, "PRAGMA integrity_check")).isEqualTo("ok");
            assertThat(text(database, "SELECT value FROM backup WHERE name = 'revision'"))
                    .isEqualTo(Long.toString(revision));
            assertThat(text(database, "SELECT count(*) FROM history")).isEqualTo("2");
        }
        assertThat(BackupFiles.verify(file).backup()).as("after it was read").isEqualTo(backup);
        assertThat(list(temp)).containsExactly(file, temp.resolve("node"));
        assertThat(list(temp.resolve("node/staging"))).isEmpty();
    }

    private static String text(Connection database, String query) throws Exception {
        try (ResultSet row = database.createStatement().executeQuery(query)) {
            return row.getString(1);
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    /** A backup must not leak the cluster's secrets or deleted data. */
    @Test
    void backupExcludesSystemRecordsAndCompactedValues() throws Exception {
        get(store.system().commit(SystemTxn.put("pki/ca/1", Bytes.utf8("a sealed key"))));
        put(store, "deleted", "a former password");
        put(store, "kept", "a password");
        get(store.delete(new Op.DeleteRange(KeyRange.single(Bytes.utf8("deleted")), false)));
        get(store.compact(store.revision(), true));

        store.backup(file);

        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                .contains("a password")
                .doesNotContain("a former password", "a sealed key", "pki/ca");
        assertThat(store.system().list("pki/")).as("in the member itself").hasSize(1);
    }

    @Test
    void doesNotOverwriteExistingFile() throws Exception {
        Files.writeString(file, "something else");

        assertThatThrownBy(() -> store.backup(file)).isInstanceOf(FileAlreadyExistsException.class);

        assertThat(file).hasContent("something else");
    }

    @Test
    void failedBackupLeavesNoFilesAndStoreKeepsWorking() throws Exception {
        assertThatThrownBy(() -> store.backup(temp.resolve("missing/backup.db")))
                .isInstanceOf(IOException.class);

        assertThat(list(temp.resolve("node/staging"))).isEmpty();
        put(store, "a", "1");
        store.backup(file);
    }

    /** The positions cover the file's header, its rows and its trailer. */
    @ParameterizedTest
    @ValueSource(doubles = {0, 0.001, 0.3, 0.7, 0.9999})
    void verifyDetectsSingleFlippedBit(double place) throws Exception {
        put(store, "a", "1".repeat(100_000));
        store.backup(file);

        try (RandomAccessFile changed = new RandomAccessFile(file.toFile(), "rw")) {
            long position = (long) (place * changed.length());
            changed.seek(position);
            int value = changed.read();
            changed.seek(position);
            changed.write(value ^ 4);
        }

        assertThatThrownBy(() -> BackupFiles.verify(file)).isInstanceOf(DamagedBackupException.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 50, 8192, 50_000})
    void readDetectsTruncatedBackup(long missing) throws Exception {
        put(store, "a", "1".repeat(100_000));
        store.backup(file);

        try (RandomAccessFile changed = new RandomAccessFile(file.toFile(), "rw")) {
            changed.setLength(changed.length() - missing);
        }

        assertThatThrownBy(() -> BackupFiles.read(file))
                .isInstanceOf(DamagedBackupException.class)
                .hasMessageContaining("the file is truncated");
    }

    @Test
    void verifyRejectsFileThatIsNotABackup() throws Exception {
        Files.writeString(file, "");
        assertThatThrownBy(() -> BackupFiles.verify(file)).isInstanceOf(DamagedBackupException.class);
        Files.writeString(file, "x".repeat(10_000));
        assertThatThrownBy(() -> BackupFiles.verify(file)).isInstanceOf(DamagedBackupException.class);
    }
}
