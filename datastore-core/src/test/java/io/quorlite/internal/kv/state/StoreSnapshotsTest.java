package io.quorlite.internal.kv.state;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.datastore.TestSqlClient.repeat;
import static io.quorlite.datastore.TestSqlClient.values;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.GrowingCluster;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.TestSqlClient;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.node.StoreReplica;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that snapshots include the SQL databases. */
@Timeout(180)
@RealTime
@SafetyVerdict
class StoreSnapshotsTest {
    private static final String COUNT = "SELECT count(*) FROM numbers";

    @TempDir
    Path temp;

    @Test
    @Full
    void joiningMemberReceivesAllDatabasesUnderLoad() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            MemberStore first = cluster.start("n1");
            begin(first);
            get(first.databases().create("empty"));
            try (TestSqlClient client = new TestSqlClient(() -> first)) {
                client.awaitMore(50);
                get(first.compactLog());

                MemberStore second = cluster.addVoter("n2", 2);

                client.awaitMore(50);
                requireNumbers(client.end(), List.of(first, second));
                assertThat(second.databases().names()).containsExactly("app", "empty");
                assertThat(values(second, "empty", "SELECT count(*) FROM sqlite_schema WHERE name LIKE 't%'"))
                        .containsExactly(0L);
                assertThat(DatastoreAccess.node(second).state().position().appliedIndex())
                        .isPositive();
            }
        }
    }

    @Test
    @Full
    void laggingOrCorruptMemberReceivesSqlDatabasesInSnapshot() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(
                        temp, settings -> settings.snapshotEntries(50).logTailEntries(10))
                .startAll()) {
            Callable<MemberStore> leader = () -> cluster.member(cluster.leader());
            begin(leader.call());
            try (TestSqlClient client = new TestSqlClient(leader)) {
                int lagging = cluster.follower();
                client.awaitMore(20);
                put(leader.call(), "a-key-that-rots", "value");
                cluster.awaitEqual();
                cluster.stop(lagging);
                client.awaitMore(200);
                for (MemberStore store : cluster.members()) {
                    get(store.compactLog());
                }
                client.awaitMore(20);

                cluster.start(lagging);
                awaitDatabase(cluster.member(lagging));
                client.awaitMore(20);

                cluster.stop(lagging);
                flip(temp.resolve("n" + lagging + "/db/quorlite.db"), "a-key-that-rots");
                client.awaitMore(20);
                cluster.start(lagging);
                awaitDatabase(cluster.member(lagging));
                client.awaitMore(20);
                requireNumbers(client.end(), cluster.members());
                assertThat(cluster.member(lagging).counts().rebuilds()).isEqualTo(1);
            }
            cluster.awaitCompared(); // a snapshot's receiver counts in hash comparisons again
        }
    }

    /** Only a member with directory format 2 may replace a corrupt database at its next start. */
    @Test
    @Full
    void recordsDirectoryFormatWhileApplyingClusterVersion() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(temp, settings -> {})) {
            List<CompletableFuture<String>> formats = new ArrayList<>();
            for (int i = 0; i < LoopbackCluster.SIZE; i++) {
                MemberStore member = cluster.start(i);
                Path file = temp.resolve("n" + i + "/VERSION");
                CompletableFuture<String> format = new CompletableFuture<>();
                formats.add(format);
                member.system().listen(() -> {
                    if (member.version().isAtLeast(0, Release.THIS.minor())) {
                        format.complete(contentOf(file.toFile()));
                    }
                });
            }
            MemberStore leader = cluster.member(cluster.leader());
            await("the cluster's version", () -> leader.version().isAtLeast(0, Release.THIS.minor()));
            // This change calls any listener that was registered only after the version was applied.
            get(leader.system().commit(SystemTxn.put("test", Bytes.utf8("x"))));
            for (CompletableFuture<String> format : formats) {
                assertThat(get(format)).isEqualTo("quorlite 2\n");
            }
        }
    }

    /** The SQL databases are installed first, so a crash after that leaves them ahead of the keys. */
    @Test
    @Full
    void databaseAheadOfKeysSkipsEntriesItAlreadyHas() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(temp, settings -> {}).startAll()) {
            Callable<MemberStore> leader = () -> cluster.member(cluster.leader());
            begin(leader.call());
            int behind = cluster.follower();
            awaitDatabase(cluster.member(behind));
            requireNumbers(0, List.of(cluster.member(behind))); // ensures that the database file exists
            cluster.stop(behind);
            for (int i = 0; i < 5; i++) {
                repeat(leader, "app", "INSERT INTO numbers VALUES (" + i + ")");
            }
            Path copy = temp.resolve("copy.db");
            Objects.requireNonNull(DatastoreAccess.database(leader.call(), "app"))
                    .copyTo(copy);
            Path databases = temp.resolve("n" + behind + "/db/sql");
            Files.move(copy, databases.resolve("1.db.install"));
            Files.delete(databases.resolve("1.db")); // as if the member had never had the file
            Files.writeString(databases.resolve("2.db.copy"), "half of one that these keys know nothing of");

            MemberStore member = cluster.start(behind);

            repeat(leader, "app", "INSERT INTO numbers VALUES (5)");
            awaitDatabase(member);
            requireNumbers(6, cluster.members());
            assertThat(DatastoreAccess.node(member).sql().rebuild().done()).isZero();
            await("order", () -> Files.notExists(databases.resolve("2.db.copy")));
        }
    }

    @Test
    void rejectsTruncatedOrCorruptSnapshotAndReplacesNothing() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            MemberStore store = cluster.start("n1");
            begin(store);
            StoreReplica replica = DatastoreAccess.node(store).replica();
            replica.copyTo(temp.resolve("copy"));
            byte[] whole = Files.readAllBytes(temp.resolve("copy"));
            int keys = (int) DatastoreAccess.node(store)
                    .state()
                    .inspector()
                    .sqlBundleOf(temp.resolve("copy"))
                    .firstBytes();
            repeat(() -> store, "app", "INSERT INTO numbers VALUES (1)");

            Path damaged = temp.resolve("damaged");
            for (int length : new int[] {keys / 2, keys, keys + 10_000, whole.length - 1}) {
                Files.write(damaged, Arrays.copyOf(whole, length));
                assertThatThrownBy(() -> replica.install(damaged)).isInstanceOf(IOException.class);
            }
            byte[] flipped = whole.clone();
            flipped[keys + 9_000] ^= 1;
            Files.write(damaged, flipped);
            assertThatThrownBy(() -> replica.install(damaged)).isInstanceOf(IOException.class);

            repeat(() -> store, "app", "INSERT INTO numbers VALUES (2)");
            requireNumbers(2, List.of(store));
            assertThat(cluster.directory("n1").resolve("db/sql")).isDirectoryNotContaining("glob:**.copy");
        }
    }

    @Test
    void corruptSqlDatabaseDoesNotMarkKeysAsCorrupt() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            MemberStore whole = cluster.start("n1");
            begin(whole);
            repeat(
                    () -> whole,
                    "app",
                    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 50000)"
                            + " INSERT INTO numbers SELECT i FROM n");
            cluster.stop("n1");
            try (RandomAccessFile file = new RandomAccessFile(
                    cluster.directory("n1").resolve("db/sql/1.db").toFile(), "rw")) {
                file.seek(file.length() / 2);
                file.write(new byte[8192]);
            }
            MemberStore store = cluster.start("n1");

            assertThatThrownBy(() -> DatastoreAccess.node(store).replica().copyTo(temp.resolve("copy")))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("app");
            assertThatThrownBy(() -> store.backup(temp.resolve("backup"))).hasMessageContaining("app");

            put(store, "key", "value");
            assertThatThrownBy(() -> values(store, "app", "SELECT min(n) FROM numbers"))
                    .hasMessageContaining("corrupt");
        }
    }

    private static void begin(MemberStore store) throws Exception {
        await("the cluster's version", () -> store.version().isAtLeast(0, Release.THIS.minor()));
        get(store.databases().create("app"));
        repeat(() -> store, "app", "CREATE TABLE numbers (n INTEGER PRIMARY KEY)");
    }

    private static void awaitDatabase(MemberStore store) throws Exception {
        await("the database", () -> DatastoreAccess.database(store, "app") != null);
    }

    private static void requireNumbers(int count, List<MemberStore> members) throws Exception {
        for (MemberStore member : members) {
            assertThat(values(member, "app", COUNT)).containsExactly((long) count);
        }
    }

    private static void flip(Path file, String inside) throws IOException {
        String content = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
        assertThat(content).as("the value in the file").contains(inside);
        try (RandomAccessFile raw = new RandomAccessFile(file.toFile(), "rw")) {
            for (int at = content.indexOf(inside); at >= 0; at = content.indexOf(inside, at + 1)) {
                raw.seek(at);
                raw.write(content.charAt(at) ^ 4);
            }
        }
    }
}
