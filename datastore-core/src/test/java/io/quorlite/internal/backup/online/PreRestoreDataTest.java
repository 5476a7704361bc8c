package io.quorlite.internal.backup.online;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ScheduledSteps;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.concurrent.NodeThreads;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the conversion of the data that a restore replaced into a backup. */
@Timeout(120)
@RealTime
@SafetyVerdict
class PreRestoreDataTest {
    @TempDir
    Path temp;

    @Test
    void hashDoesNotWaitForConversionToBackup() throws Exception {
        ScheduledSteps steps = new ScheduledSteps();
        MemberEnvironment real = MemberEnvironment.REAL;
        MemberEnvironment surroundings = new MemberEnvironment(
                real.nanoClock(),
                real.random(),
                (node, readThreads) -> {
                    NodeThreads threads = NodeThreads.start(node, readThreads);
                    return new NodeThreads(
                            threads.reads(),
                            threads.lists(),
                            threads.hashes(),
                            steps,
                            threads.sql(),
                            threads.watches(),
                            threads.timer(),
                            threads.maintenance());
                },
                real.stores(),
                real.volumes());
        try (MemberStore store = DatastoreAccess.open(
                DatastoreConfig.inDirectory(temp.resolve("node")),
                (settings, identity, directory) -> MemoryReplication.single(),
                surroundings)) {
            put(store, "a", "1");
            Path file = temp.resolve("backup.db");
            store.backup(file);

            long revision = store.restoreCluster(file, false, bytes -> {});

            assertThat(get(store.hash(0)).hashRevision()).isEqualTo(revision);
            Path former = temp.resolve("node/db/before-" + revision + ".db");
            assertThat(former).doesNotExist();
            assertThat(steps.waiting).hasSize(1);
            steps.runAll();
            BackupFiles.verify(former);
        }
    }

    @Test
    void restartResumesInterruptedConversion() throws Exception {
        DatastoreConfig config = DatastoreConfig.inDirectory(temp.resolve("node"));
        try (MemberStore store = MemberStore.open(config)) {
            await("a leader", () -> store.status().replication().isLeader());
            put(store, "a", "1");
        }
        Path database = temp.resolve("node/db/quorlite.db");
        killed(database, database.resolveSibling("quorlite.db.before-1000000002"));

        try (MemberStore store = MemberStore.open(config)) {
            Path backup = temp.resolve("node/db/before-1000000002.db");
            await("the backup of it", () -> Files.exists(backup));
            assertThat(BackupFiles.verify(backup).backup().revision()).isEqualTo(store.revision());
        }
    }

    /**
     * Copies a database in the middle of a transaction, with uncommitted pages in the file, as a killed process would
     * leave it.
     */
    private void killed(Path database, Path copy) throws Exception {
        Path changed = Files.copy(database, temp.resolve("changed.db"));
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + changed);
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA journal_mode = DELETE");
            statement.execute("PRAGMA cache_size = 2");
            statement.execute("BEGIN");
            statement.executeUpdate("UPDATE meta SET revision = 77");
            statement.executeUpdate("CREATE TABLE more (n INTEGER PRIMARY KEY, value BLOB)");
            for (int i = 0; i < 100; i++) {
                statement.executeUpdate("INSERT INTO more (value) VALUES (zeroblob(5000))");
            }
            Files.copy(changed, copy);
            Files.copy(temp.resolve("changed.db-journal"), copy.resolveSibling(copy.getFileName() + "-journal"));
            statement.execute("ROLLBACK");
        }
        assertThat(meta(Files.copy(copy, temp.resolve("as it is.db")))).isEqualTo(77);
    }

    private static long meta(Path file) throws Exception {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            return statement.executeQuery("SELECT revision FROM meta").getLong(1);
        }
    }

    @Test
    void failedConversionIsReportedAndDoesNotBlockLaterOnes() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("node")))) {
            await("a leader", () -> store.status().replication().isLeader());
            store.backup(temp.resolve("backup.db"));
            Files.createDirectory(temp.resolve("node/db/quorlite.db.before-7"));

            long revision = store.restoreCluster(temp.resolve("backup.db"), false, bytes -> {});

            PreRestoreData data = store.preRestoreData();
            await("the backup", () -> data.outcome(revision).state() == PreRestoreData.State.SAVED);
            BackupFiles.verify(
                    temp.resolve("node").resolve(data.outcome(revision).file()));
            assertThat(data.outcome(7).state()).isEqualTo(PreRestoreData.State.FAILED);
            assertThat(data.outcome(7).file()).isEmpty();
        }
    }
}
