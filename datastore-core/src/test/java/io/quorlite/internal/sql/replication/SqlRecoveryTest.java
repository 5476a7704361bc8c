package io.quorlite.internal.sql.replication;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.datastore.TestSqlClient.awaitValues;
import static io.quorlite.datastore.TestSqlClient.repeat;
import static io.quorlite.datastore.TestSqlClient.values;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorlite.backup.Backup;
import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.GrowingCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.kvstore.ClusterReassignment;
import io.quorlite.internal.sql.storage.SqlFile;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.LogQueue;
import io.quorlite.members.Release;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the recovery of SQL databases if no other member has them. */
@Timeout(180)
@RealTime
@SafetyVerdict
class SqlRecoveryTest {
    @TempDir
    Path temp;

    @Test
    @Full
    void survivorRebuildsMissingDatabaseFromLog() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            MemberStore first = cluster.start("n1");
            cluster.addVoter("n2", 2);
            begin(first);
            MemberStore left = cluster.member("n2");
            await(
                    "the rows",
                    () -> DatastoreAccess.database(left, "app") != null
                            && values(left, "app", "SELECT count(*) FROM t").contains(2L));
            cluster.stop("n1");
            cluster.stop("n2");
            Files.delete(cluster.directory("n2").resolve("db/sql/1.db"));

            QuorumLoss.forceNewGroup(cluster.directory("n2"), 77);

            MemberStore survivor = cluster.open("n2", cluster.config("n2").build());
            repeat(() -> survivor, "app", "INSERT INTO t VALUES (3)");
            assertThat(values(survivor, "app", "SELECT a FROM t ORDER BY a")).containsExactly(1L, 2L, 3L);
            MemberStore joined = cluster.addVoter("n3", 3);
            assertThat(awaitValues(joined, "app", "SELECT a FROM t ORDER BY a")).containsExactly(1L, 2L, 3L);
        }
    }

    /**
     * A killed leader can leave this state: its SQL databases commit what the followers have, before its own log and
     * keys are on disk.
     */
    @Test
    void forceNewGroupKeepsDatabasesThatAreAheadOfLog() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            Path directory = cluster.directory("n1");
            MemberStore first = cluster.start("n1");
            begin(first);
            get(first.databases().create("new"));
            cluster.stop("n1");
            copy(directory.resolve("raft"), temp.resolve("kept/raft"));
            copy(directory.resolve("db/quorlite.db"), temp.resolve("kept/quorlite.db"));
            MemberStore killed = cluster.start("n1");
            repeat(() -> killed, "app", "INSERT INTO t VALUES (3)");
            repeat(() -> killed, "new", "CREATE TABLE t AS SELECT 5 AS a");
            cluster.stop("n1");
            copy(temp.resolve("kept/raft"), directory.resolve("raft"));
            copy(temp.resolve("kept/quorlite.db"), directory.resolve("db/quorlite.db"));

            QuorumLoss.forceNewGroup(directory, 77);

            MemberStore survivor = cluster.open("n1", cluster.config("n1").build());
            repeat(() -> survivor, "app", "INSERT INTO t VALUES (4)");
            repeat(() -> survivor, "new", "INSERT INTO t VALUES (6)");
            assertThat(values(survivor, "app", "SELECT a FROM t ORDER BY a")).containsExactly(1L, 2L, 3L, 4L);
            assertThat(values(survivor, "new", "SELECT a FROM t ORDER BY a")).containsExactly(5L, 6L);
            cluster.stop("n1");
            for (long id = 1; id <= 2; id++) {
                assertThat(ClusterReassignment.commitGroupCounts(directory.resolve("db/quorlite.db")))
                        .as("what says after a loss of power whether rounds are missing")
                        .containsEntry(id, SqlFile.verify(directory.resolve("db/sql/" + id + ".db"), Throttle.none()));
            }
        }
    }

    /** Copies a file or directory tree, replacing anything at the target. */
    private static void copy(Path from, Path to) throws IOException {
        if (Files.exists(to)) {
            try (Stream<Path> old = Files.walk(to)) {
                for (Path each : old.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(each);
                }
            }
        }
        Files.createDirectories(to.resolveSibling("."));
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : all.toList()) {
                Files.copy(each, to.resolve(from.relativize(each).toString()));
            }
        }
    }

    /** An upgrade rollback restores an older key-value database in this way. */
    @Test
    void sqlDatabasesSurviveRollbackOfKeyValueDatabase() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            begin(cluster.start("n1"));
            cluster.stop("n1");
            Path kept = Files.createDirectory(temp.resolve("kept"));
            try (StoppedDirectory stopped = StoppedDirectory.open(cluster.directory("n1"))) {
                stopped.saveRollbackCopy(kept);
            }
            MemberStore newer = cluster.start("n1");
            await("a leader", () -> newer.status().replication().isLeader());
            get(newer.databases().create("later"));
            repeat(() -> newer, "later", "CREATE TABLE t AS SELECT 5 AS a");
            repeat(() -> newer, "app", "INSERT INTO t VALUES (3)");
            cluster.stop("n1");

            try (StoppedDirectory stopped = StoppedDirectory.open(cluster.directory("n1"))) {
                assertThat(stopped.restoreRollbackCopy(kept)).isTrue();
            }

            MemberStore back = cluster.start("n1");
            repeat(() -> back, "app", "INSERT INTO t VALUES (4)");
            assertThat(values(back, "app", "SELECT a FROM t ORDER BY a")).containsExactly(1L, 2L, 3L, 4L);
            assertThat(values(back, "later", "SELECT a FROM t")).containsExactly(5L);
        }
    }

    @Test
    void singleNodeWithLostDatabaseServesOthersAndSuggestsRemedy() throws Exception {
        try (GrowingCluster cluster =
                new GrowingCluster(temp, settings -> settings.snapshotEntries(5).logTailEntries(0))) {
            MemberStore before = cluster.start("n1");
            begin(before);
            for (int i = 0; i < 10; i++) {
                put(before, "key", "" + i);
            }
            get(before.compactLog());
            get(before.compactLog());
            cluster.stop("n1");
            Files.delete(cluster.directory("n1").resolve("db/sql/1.db"));

            MemberStore store = cluster.start("n1");

            put(store, "key", "value");
            await("word of it", () -> store.databases().status().get(0).needsCopy());
            assertThat(countNoVoterWarnings(store)).isLessThanOrEqualTo(1);
            get(store.databases().create("other"));
            repeat(() -> store, "other", "CREATE TABLE t AS SELECT 5 AS a");
            assertThatThrownBy(() -> store.backup(temp.resolve("backup.db")))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("backup create --without app")
                    .hasMessageContaining("To repair it, see node-agent status");

            Path rest = temp.resolve("rest.db");
            Backup made = store.backup(rest, Set.of("app"));
            assertThat(made.leftOut()).containsExactly("app");
            assertThat(BackupFiles.verify(rest).backup()).isEqualTo(made);
            assertThatThrownBy(() -> store.backup(temp.resolve("wrong.db"), Set.of("shop")))
                    .hasMessageContaining("there is no SQL database \"shop\"");
            assertThat(temp.resolve("wrong.db")).doesNotExist();

            store.restoreCluster(rest, false, bytes -> {});
            await("the backup's databases", () -> store.databases().names().equals(List.of("other")));
            await("them", () -> values(store, "other", "SELECT a FROM t").equals(List.of(5L)));
            store.backup(temp.resolve("backup.db"));
            await(
                    "what was there before",
                    () -> before(cluster.directory("n1")).leftOut().equals(List.of("app")));
        }
    }

    /** Runs 20 repair ticks and returns how often the member logged that no other voter can send a snapshot. */
    private static long countNoVoterWarnings(MemberStore store) throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(SqlRebuild.class);
        ListAppender<ILoggingEvent> said = new ListAppender<>();
        said.start();
        logger.addAppender(said);
        try {
            for (int look = 0; look < 20; look++) {
                DatastoreAccess.node(store).sql().rebuild().tick();
                Thread.sleep(5);
            }
            LogQueue.flush();
            return said.list.stream()
                    .filter(event -> event.getFormattedMessage().contains("there is no other voter"))
                    .count();
        } finally {
            logger.detachAppender(said);
        }
    }

    private static Backup before(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("db"))) {
            Path found = files.filter(file -> file.getFileName().toString().matches("before-\\d+-partial\\.db"))
                    .findFirst()
                    .orElse(null);
            return found == null ? new Backup(1, "", "", 0, 0, 0, "", Instant.EPOCH) : BackupFiles.read(found);
        }
    }

    private static void begin(MemberStore store) throws Exception {
        await("the cluster's version", () -> store.version().isAtLeast(0, Release.THIS.minor()));
        get(store.databases().create("app"));
        repeat(() -> store, "app", "CREATE TABLE t(a INTEGER PRIMARY KEY)");
        repeat(() -> store, "app", "INSERT INTO t VALUES (1), (2)");
    }
}
