package io.quorlite.internal.backup.online;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.datastore.TestSqlClient.awaitValues;
import static io.quorlite.datastore.TestSqlClient.repeat;
import static io.quorlite.datastore.TestSqlClient.values;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.GrowingCluster;
import io.quorlite.datastore.TestSqlClient;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.migration.backup.EncryptedBackup;
import io.quorlite.internal.migration.backup.TestEncryption;
import io.quorlite.members.Release;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that backups include the SQL databases. */
@Timeout(180)
@RealTime
@SafetyVerdict
class SqlBackupTest {
    @TempDir
    Path temp;

    private Path file;
    private GrowingCluster cluster;

    @BeforeEach
    void start() throws Exception {
        file = temp.resolve("backup.db");
        cluster = new GrowingCluster(temp, config -> {});
        MemberStore store = cluster.start("n1");
        await("the cluster's version", () -> store.version().isAtLeast(0, Release.THIS.minor()));
        put(store, "a", "1");
        get(store.databases().create("dropped"));
        get(store.databases().create("app"));
        get(store.databases().create("other"));
        get(store.databases().drop("dropped"));
        repeat(() -> store, "app", "CREATE TABLE numbers (n INTEGER PRIMARY KEY)");
        repeat(() -> store, "app", "INSERT INTO numbers VALUES (7)");
        repeat(() -> store, "other", "CREATE TABLE t AS SELECT 'other' AS a");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    @Full
    void newClusterAndJoiningMemberHaveRestoredSqlDatabases() throws Exception {
        MemberStore old = cluster.member("n1");
        repeat(() -> old, "other", "PRAGMA quorlite_foreign_keys = OFF");
        Backup backup;
        try (TestSqlClient client = new TestSqlClient(() -> old)) {
            client.awaitMore(20);
            backup = old.backup(file);
            client.awaitMore(5);
        }
        assertThat(backup.databases()).containsExactly("app", "other");
        assertThat(BackupFiles.verify(file).backup()).isEqualTo(backup);
        assertThat(temp.resolve("n1/staging")).isEmptyDirectory();
        cluster.stop("n1");

        MemberStore.restore(
                file, cluster.config("n2").peerAdvertise(cluster.address("n2")).build());
        MemberStore restored = cluster.start("n2");

        await("a leader", () -> restored.status().replication().isLeader());
        assertThat(restored.databases().names()).containsExactly("app", "other");
        long count =
                (Long) values(restored, "app", "SELECT count(*) FROM numbers").get(0);
        assertThat(count).isGreaterThanOrEqualTo(20);
        repeat(() -> restored, "app", "INSERT INTO numbers VALUES (1000000)");
        get(restored.databases().create("new"));
        repeat(() -> restored, "new", "CREATE TABLE t AS SELECT 'new' AS a");
        cluster.stop("n2");
        MemberStore again = cluster.start("n2");
        MemberStore joined = cluster.addVoter("n3", 3);
        for (MemberStore member : List.of(again, joined)) {
            assertThat(awaitValues(member, "app", "SELECT count(*) FROM numbers"))
                    .containsExactly(count + 1);
            assertThat(values(member, "other", "SELECT a FROM t")).containsExactly("other");
            assertThat(values(member, "new", "SELECT a FROM t")).containsExactly("new");
            assertThat(values(member, "other", "PRAGMA foreign_keys")).hasToString("[0]");
            assertThat(values(member, "new", "PRAGMA foreign_keys")).hasToString("[1]");
        }
    }

    @Test
    @Full
    void encryptedBackupHasReadableMetadataAndDecryptsUnchanged() throws Exception {
        Backup backup = cluster.member("n1").backup(file);
        Path encrypted = temp.resolve("backup.enc");
        Passphrase passphrase = Passphrase.in(Files.writeString(temp.resolve("pass"), "only my notebook knows"));

        TestEncryption.encrypt(file, encrypted, passphrase);
        assertThat(BackupFiles.read(encrypted)).isEqualTo(backup);
        EncryptedBackup.decrypt(encrypted, temp.resolve("decrypted"), passphrase);

        assertThat(temp.resolve("decrypted")).hasSameBinaryContentAs(file);
    }

    @Test
    void rejectsTruncatedOrModifiedBackup() throws Exception {
        cluster.member("n1").backup(file);
        byte[] whole = Files.readAllBytes(file);
        DatastoreConfig config = cluster.config("n2").build();

        Files.write(file, Arrays.copyOf(whole, whole.length - 20_000));
        assertThatThrownBy(() -> BackupFiles.read(file)).isInstanceOf(DamagedBackupException.class);
        whole[whole.length - 20_000] ^= 1;
        Files.write(file, whole);
        assertThatThrownBy(() -> MemberStore.restore(file, config)).isInstanceOf(DamagedBackupException.class);
    }

    @Test
    void backupWithoutSqlDatabasesKeepsFormat1() throws Exception {
        MemberStore store = cluster.member("n1");
        get(store.databases().drop("app"));
        get(store.databases().drop("other"));

        assertThat(store.backup(file).databases()).isEmpty();

        assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1))
                .contains("quorlite-backup 1")
                .doesNotContain("sql/", "sql-", "sql_");
    }

    @Test
    void restoringBackupWithoutSqlDatabasesKeepsExistingOnes() throws Exception {
        MemberStore store = cluster.member("n1");
        get(store.databases().drop("app"));
        get(store.databases().drop("other"));
        store.backup(file);
        get(store.databases().create("live"));
        repeat(() -> store, "live", "CREATE TABLE t(n)");

        long revision = store.restoreCluster(file, false, bytes -> {});

        Path live = cluster.directory("n1").resolve("db/sql/4.db");
        assertThat(Files.getAttribute(live, "unix:nlink"))
                .as("names of the file")
                .isEqualTo(1);
        Path former = cluster.directory("n1").resolve("db/before-" + revision + ".db");
        await("a backup of what was there", () -> Files.exists(former));
        assertThat(BackupFiles.verify(former).backup().databases()).isEmpty();
        repeat(() -> store, "live", "INSERT INTO t VALUES (1)");
        store.restoreCluster(former, false, bytes -> {});
        repeat(() -> store, "live", "INSERT INTO t VALUES (2)");
        assertThat(values(store, "live", "SELECT n FROM t")).containsExactly(1L, 2L);
    }

    /**
     * All members load the backup at the same log index, and the backup of the replaced data includes its SQL
     * databases.
     */
    @Test
    @Full
    void clusterRestoreReplacesSqlDatabasesAndBacksUpOldOnes() throws Exception {
        cluster.addVoter("n2", 2);
        cluster.addVoter("n3", 3);
        Callable<MemberStore> leader = cluster::leader;
        leader.call().backup(file);
        repeat(leader, "app", "INSERT INTO numbers VALUES (8)");
        get(leader.call().databases().create("later"));
        repeat(leader, "later", "CREATE TABLE t AS SELECT 'later' AS a");
        get(leader.call().databases().drop("other"));
        get(leader.call().databases().create("unused"));

        long revision = cluster.member("n3").restoreCluster(file, false, bytes -> {});

        repeat(leader, "app", "INSERT INTO numbers VALUES (9)");
        requireEverywhere("app", "SELECT n FROM numbers ORDER BY n", 7L, 9L);
        requireEverywhere("other", "SELECT a FROM t", "other");
        assertThat(leader.call().databases().names()).containsExactly("app", "other");
        Path former = cluster.directory("n2").resolve("db/before-" + revision + ".db");
        await("a backup of what was there", () -> Files.exists(former));
        assertThat(BackupFiles.verify(former).backup().databases()).containsExactly("app", "later", "unused");

        cluster.stop("n2");
        cluster.start("n2");
        cluster.member("n3").restoreCluster(former, false, bytes -> {});

        repeat(leader, "app", "INSERT INTO numbers VALUES (10)");
        requireEverywhere("app", "SELECT n FROM numbers ORDER BY n", 7L, 8L, 10L);
        requireEverywhere("later", "SELECT a FROM t", "later");
        assertThat(cluster.directory("n1").resolve("db/sql")).isDirectoryContaining("glob:**.db");
    }

    private void requireEverywhere(String database, String query, Object... values) throws Exception {
        for (String name : List.of("n1", "n2", "n3")) {
            await("the database", () -> DatastoreAccess.database(cluster.member(name), database) != null);
            assertThat(values(cluster.member(name), database, query)).as(name).containsExactly(values);
        }
    }
}
