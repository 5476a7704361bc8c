package io.quorlite.datastore;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.Databases.Export;
import io.quorlite.datastore.internal.MemberDatabases;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.sql.routing.DatabaseCatalog;
import io.quorlite.internal.system.DatabaseRecord;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.members.Alarm;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests SQL databases with real Raft logs and a real network. */
@Timeout(180)
@RealTime
@SafetyVerdict
public class DatabasesTest {
    @TempDir
    Path temp;

    @Test
    void createsAndDropsDatabasesByName() throws Exception {
        Path directory = temp.resolve("one");
        try (MemberStore store =
                MemberStore.open(DatastoreConfig.builder(directory).name("one").build())) {
            MemberDatabases databases = store.databases();
            assertThat(get(databases.drop("app"))).isFalse();
            assertThat(directory.resolve("db/sql")).doesNotExist();

            get(databases.create("app"));
            get(databases.create("app"));
            get(databases.create("App"));
            assertThat(databases.names()).containsExactly("App", "app");
            run(store, "app", "CREATE TABLE t(a)");
            assertThat(get(databases.drop("app"))).isTrue();
            assertThat(DatastoreAccess.database(store, "app")).isNull();

            get(databases.create("app"));
            run(store, "app", "CREATE TABLE t(b)");
            try (var files = Files.list(directory.resolve("db/sql"))) {
                assertThat(files.map(file -> file.getFileName().toString()))
                        .contains("3.db")
                        .noneMatch(name -> name.startsWith("1.") || name.startsWith("2."));
            }
            assertThatThrownBy(() -> databases.create("../app"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("letters, digits");
        }
        try (MemberStore store =
                MemberStore.open(DatastoreConfig.builder(directory).name("one").build())) {
            await("a leader", () -> store.status().replication().isLeader());
            repeat(() -> store, "app", "INSERT INTO t VALUES ('again')");
            assertThat(value(store, "app", "SELECT b FROM t")).isEqualTo("again");
        }
    }

    @Test
    void limitsDatabasesToOneThousand() throws Exception {
        try (MemberStore store =
                MemberStore.open(DatastoreConfig.builder(temp.resolve("one")).build())) {
            List<SystemTxn.Change> made = new ArrayList<>();
            for (int id = 1; id <= DatabaseCatalog.COUNT_MAX; id++) {
                DatabaseRecord record = new DatabaseRecord("tenant-" + id, id);
                made.add(new SystemTxn.Change(DatabaseRecord.recordOf(record.name()), record.value()));
                if (made.size() == SystemTxn.CHANGES_MAX || id == DatabaseCatalog.COUNT_MAX) {
                    get(store.system().commit(new SystemTxn(List.of(), made)));
                    made.clear();
                }
            }
            get(store.system().commit(SystemTxn.put(DatabaseRecord.LAST_ID, DatabaseRecord.encodeId(1_000))));
            assertThatThrownBy(() -> get(store.databases().create("one-more")))
                    .cause()
                    .hasMessage("the limit of 1000 SQL databases is reached; drop one first");
            run(store, "tenant-7", "CREATE TABLE t(a)");
            assertThat(get(store.databases().drop("tenant-1"))).isTrue();
            get(store.databases().create("one-more"));
        }
    }

    @Test
    @Full
    void withoutQuorumOnlyStaleExportSucceeds() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(temp, settings -> {}).startAll()) {
            int left = cluster.follower();
            MemberDatabases databases = cluster.member(left).databases();
            get(databases.create("app"));
            run(cluster.member(left), "app", "CREATE TABLE t(a)");
            for (int member = 0; member < LoopbackCluster.SIZE; member++) {
                if (member != left) {
                    cluster.stop(member);
                }
            }
            assertThatThrownBy(() -> databases.export("app", temp.resolve("whole.db")))
                    .isInstanceOf(DatastoreException.class)
                    .hasMessageContaining("cannot confirm that it has the newest writes");
            assertThat(temp.resolve("whole.db")).doesNotExist();
            databases.export("app", temp.resolve("stale.db"), Export.STALE);
            assertThat(temp.resolve("stale.db")).isNotEmptyFile();
        }
    }

    @Test
    @Full
    void databaseIsOpenAfterCreateEvenIfAnotherMemberCreatedItConcurrently() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(temp, settings -> {}).startAll()) {
            MemberDatabases first = cluster.member(0).databases();
            MemberDatabases second = cluster.member(1).databases();
            get(first.create("warm-up"));
            for (int i = 0; i < 60; i++) {
                String name = "app" + i;
                CompletableFuture<Void> other = first.create(name);
                LockSupport.parkNanos(i * 100_000L); // the race needs one create to start shortly after the other

                boolean open = get(second.create(name)
                        .thenApply(created -> DatastoreAccess.database(cluster.member(1), name) != null));

                assertThat(open).as(name).isTrue();
                get(other);
            }
        }
    }

    @Test
    void exportsStandardSqliteFile() throws Exception {
        Path file = temp.resolve("app.db");
        try (MemberStore store = MemberStore.open(
                DatastoreConfig.builder(temp.resolve("one")).name("one").build())) {
            get(store.databases().create("app"));
            run(store, "app", "CREATE TABLE t(a, b AS (a + 1)); INSERT INTO t VALUES (1)");
            store.databases().export("app", file);
            assertThat(store.databases().openFile("app", Export.STALE).size()).isEqualTo(Files.size(file));
            assertThatThrownBy(() -> store.databases().export("other", temp.resolve("other.db")))
                    .hasMessageContaining("there is no SQL database");
        }
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                var rows = connection
                        .createStatement()
                        .executeQuery("SELECT b, (SELECT group_concat(name) FROM sqlite_schema) FROM t")) {
            assertThat(rows.getInt(1)).isEqualTo(2);
            assertThat(rows.getString(2)).isEqualTo("t");
        }
        try (var files = Files.list(temp)) {
            assertThat(files).hasSize(2);
        }
    }

    @Test
    void corruptAlarmBlocksSqlWrites() throws Exception {
        try (MemberStore store = MemberStore.open(
                DatastoreConfig.builder(temp.resolve("one")).name("one").build())) {
            get(store.databases().create("app"));
            run(store, "app", "CREATE TABLE t(a); INSERT INTO t VALUES (1)");
            Alarm corrupt = new Alarm(0, Alarm.Type.CORRUPT);
            get(store.alarms().raise(corrupt));
            for (String change : List.of("INSERT INTO t VALUES (2)", "DELETE FROM t")) {
                assertThatThrownBy(() -> run(store, "app", change)).hasMessageContaining("the CORRUPT alarm is raised");
            }
            assertThat(value(store, "app", "SELECT sum(a) FROM t")).isEqualTo(1L);
            get(store.alarms().clear(corrupt));
            run(store, "app", "DELETE FROM t");
        }
    }

    /** Clients continue with the new leader, and each row exists exactly once. */
    @Test
    @Full
    void sqlWritesSurviveLeaderShutdown() throws Exception {
        int clients = 4;
        int rowsEach = 60;
        try (LoopbackCluster cluster = new LoopbackCluster(temp, settings -> {}).startAll()) {
            get(cluster.member(cluster.follower()).databases().create("app"));
            run(
                    cluster.member(cluster.leader()),
                    "app",
                    "CREATE TABLE t(client, number, PRIMARY KEY (client, number))");
            AtomicInteger written = new AtomicInteger();
            ExecutorService threads = Executors.newFixedThreadPool(clients);
            List<Future<?>> ends = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                int client = i;
                ends.add(threads.submit(() -> {
                    for (int number = 0; number < rowsEach; number++) {
                        repeat(
                                () -> cluster.member(cluster.leader()),
                                "app",
                                "INSERT INTO t VALUES (" + client + ", " + number + ") ON CONFLICT DO NOTHING");
                        written.incrementAndGet();
                    }
                    return null;
                }));
            }
            await("half of the rows", () -> written.get() >= clients * rowsEach / 2);
            int closed = cluster.leader();
            cluster.stop(closed);
            for (Future<?> end : ends) {
                end.get();
            }
            threads.shutdown();
            cluster.start(closed);
            for (MemberStore store : cluster.members()) {
                await("the database", () -> DatastoreAccess.database(store, "app") != null);
                assertThat(value(store, "app", "SELECT count(*) FROM t")).isEqualTo((long) clients * rowsEach);
            }
        }
    }

    /** The member becomes leader long before its database has finished replaying the Raft log. */
    @Test
    void firstWriteAfterRestartDoesNotConflictWithReplay() throws Exception {
        DatastoreConfig config = DatastoreConfig.builder(temp).name("one").build();
        try (MemberStore store = MemberStore.open(config)) {
            get(store.databases().create("app"));
            run(
                    store,
                    "app",
                    "CREATE TABLE t AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000000)"
                            + " SELECT max(i) AS a FROM n");
        }
        Files.delete(temp.resolve("db/sql/1.db"));

        try (MemberStore store = MemberStore.open(config)) {
            run(store, "app", "INSERT INTO t VALUES (1)");

            assertThat(value(store, "app", "SELECT sum(a) FROM t")).isEqualTo(1_000_001L);
        }
    }

    /** Runs an idempotent statement, retrying after a conflict, an unreachable leader or an unknown outcome. */
    public static void repeat(Callable<MemberStore> leader, String name, String sql) throws Exception {
        while (true) {
            try {
                run(leader.call(), name, sql);
                return;
            } catch (SessionException e) {
                assertThat(e)
                        .matches(failure -> failure.is(Condition.CONFLICT)
                                || failure.is(Condition.OUTCOME_UNKNOWN)
                                || failure.is(Condition.UNREACHABLE));
            } catch (IllegalStateException closed) {
                // The leader was stopped between two lookups.
            }
            Thread.sleep(10);
        }
    }

    public static @Nullable Rows run(MemberStore store, String name, String sql) throws SessionException {
        try (Session session = store.databases().source(name, false).open()) {
            return session.execute(Request.of(sql)).all().get(0).rows();
        }
    }

    public static Object value(MemberStore store, String name, String query) throws SessionException {
        return Objects.requireNonNull(run(store, name, query)).first().rows().get(0)[0];
    }
}
