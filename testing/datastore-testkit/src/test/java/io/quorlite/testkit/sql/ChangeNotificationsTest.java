package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.jdbc.ChangeListener;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.ChangeNotification;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import io.quorlite.testkit.ClusterExtension;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.SynchronousQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@RealTime
@Timeout(300)
@Full
class ChangeNotificationsTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final List<String> NAMES =
            List.of("Parent", "child", "audit", "keyed", "docs", "boxes", "summary", "idle");

    @RegisterExtension
    static final ClusterExtension CLUSTER = ClusterExtension.ofThree();

    private static QuorliteDataSource onFollower(String name) {
        return CLUSTER.follower().store().databases().dataSource(name);
    }

    private static ChangeNotification next(ChangeListener listener) throws SQLException {
        return Objects.requireNonNull(listener.next(WAIT), "no notification");
    }

    private static String write(Random random) {
        int id = random.nextInt(8);
        String value = "zeroblob(" + random.nextInt(4) * 9_000 + ") || '" + random.nextInt(10)
                + "'"; // may differ only in an overflow page
        List<String> writes = List.of(
                "INSERT INTO parent VALUES (" + id + ", " + value + ") ON CONFLICT DO UPDATE SET v = excluded.v",
                "INSERT INTO child SELECT id, " + value + " FROM parent",
                "DELETE FROM parent WHERE id = " + id,
                "REPLACE INTO keyed VALUES (" + id + ", " + value + ")",
                "INSERT INTO docs VALUES ('word" + id + "')",
                "REPLACE INTO boxes VALUES (" + id + ", 0, " + random.nextInt(99) + ")",
                "DELETE FROM " + NAMES.get(random.nextInt(6)),
                "PRAGMA incremental_vacuum");
        return writes.get(random.nextInt(writes.size()));
    }

    @Test
    @SafetyVerdict
    void namesEveryChangedTableAndNoIdleOne() throws Exception {
        QuorliteDataSource source = onFollower("random");
        try (Connection writer = source.getConnection();
                Connection stale = source.reading(Transaction.ReadLevel.STALE).getConnection();
                ChangeListener all = source.listen();
                ChangeListener idle = source.listen("IDLE")) {
            run(writer, """
                    CREATE TABLE filler AS SELECT zeroblob(13300000); -- later pages span two pointer maps
                    CREATE TABLE Parent(id INTEGER PRIMARY KEY, v);
                    CREATE TABLE child(id REFERENCES parent ON DELETE CASCADE, v);
                    CREATE INDEX by_id ON child(id);
                    CREATE TABLE audit(id);
                    CREATE TRIGGER gone AFTER DELETE ON child BEGIN INSERT INTO audit VALUES (old.id); END;
                    CREATE TABLE keyed(id PRIMARY KEY, v) WITHOUT ROWID;
                    CREATE VIRTUAL TABLE docs USING fts5(text);
                    CREATE VIRTUAL TABLE boxes USING rtree(id, low, high);
                    CREATE VIEW found AS SELECT * FROM docs;
                    CREATE VIEW summary AS SELECT * FROM found;
                    CREATE TABLE idle(x);
                    CREATE TABLE step(x)""", "SELECT * FROM step");
            assertThat(next(all).all()).isTrue();
            assertThat(next(idle).all()).isTrue();
            Map<String, List<String>> cache = new HashMap<>();
            Random random = new Random(Seeds.first());
            for (int step = 1; step <= 300; step++) {
                String sql = write(random) + "; " + write(random) + "; INSERT INTO step VALUES (1)";
                run(writer, sql);
                ChangeNotification change = next(all);
                assertThat(rows(stale, "SELECT count(*) FROM step")).containsExactly(String.valueOf(step));
                for (String name : NAMES) {
                    List<String> now = rows(stale, "SELECT * FROM " + name);
                    assertThat(change.affects(name) || now.equals(cache.getOrDefault(name, List.of())))
                            .as("%s in %s after %s", name, change, sql)
                            .isTrue();
                    cache.put(name, now);
                }
            }
            assertThat(idle.next(Duration.ZERO)).isNull();

            for (String sql : List.of(
                    "DROP TABLE filler",
                    "ALTER TABLE idle ADD y",
                    "PRAGMA user_version = 7",
                    "VACUUM",
                    "INSERT INTO idle VALUES (randomblob(2000000), 1)")) {
                run(writer, sql);
                assertThat(next(idle).all()).as(sql).isTrue();
            }
            run(writer, "DELETE FROM idle; DELETE FROM step");
            assertThat(next(idle).tables()).containsExactly("idle");
        }
    }

    @Test
    void mergesForASlowListenerFollowsARestoreAndEndsWithTheDatabase(@TempDir Path folder) throws Exception {
        SynchronousQueue<ChangeNotification> calls = new SynchronousQueue<>();
        CompletableFuture<Void> untilClose;
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
                Connection sql = store.databases().dataSource("app").getConnection()) {
            run(sql, "CREATE TABLE a(x); CREATE TABLE b(x)", "SELECT * FROM a");
            store.databases().create("other").join();
            store.backup(folder.resolve("backup"));
            untilClose = store.databases().listen("other", Set.of(), change -> {});
            CountDownLatch called = new CountDownLatch(1);
            var ended = store.databases().listen("app", Set.of(), change -> {
                called.countDown();
                assertThatCode(() -> calls.put(change)).doesNotThrowAnyException();
            });
            called.await();
            run(sql, "INSERT INTO a VALUES (1)", "INSERT INTO b VALUES (1)", "SELECT * FROM a");
            assertThat(calls.take().all()).isTrue();
            assertThat(calls.take().tables()).containsExactly("a", "b");

            store.restoreCluster(folder.resolve("backup"), true, bytes -> {});
            assertThat(calls.take().all()).isTrue();
            store.databases().drop("app").join();
            assertThatThrownBy(ended::get).hasMessageContaining("no database");
            assertThat(untilClose).isNotDone();
        }
        assertThatThrownBy(untilClose::get).hasCauseInstanceOf(DatastoreException.class);
    }

    @Test
    void outboxOfTheManualDeliversEveryRowAcrossAFailover(@TempDir Path classes) throws Exception {
        assertThat(javax.tools.ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-d",
                                classes.toString(),
                                "../../docs/examples/Outbox.java"))
                .isZero();
        QuorliteDataSource source = onFollower("outbox");
        Set<String> delivered = new CopyOnWriteArraySet<>();
        try (Connection sql = source.getConnection();
                URLClassLoader loader =
                        new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            run(
                    sql,
                    "CREATE TABLE sale(id)",
                    Files.readString(Path.of("../../docs/guides/sql-notifications.md"))
                            .replaceFirst("(?s).*```sql\n(CREATE TABLE outbox.*?)```.*", "$1"),
                    "INSERT INTO sale VALUES (1)");
            Consumer<String> deliver = delivered::add;
            FutureTask<?> consumer = new FutureTask<>(() -> loader.loadClass("Outbox")
                    .getMethod("follow", QuorliteDataSource.class, Consumer.class)
                    .invoke(null, source, deliver));
            new Thread(consumer).start();
            try {
                Polling.await(
                        "an empty outbox",
                        () -> rows(sql, "SELECT * FROM outbox").isEmpty());
                CLUSTER.leader().kill();
                CLUSTER.restore();
                run(
                        sql,
                        "WITH n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < 250) INSERT INTO sale SELECT i FROM n");
                Polling.await("all rows", () -> delivered.size() == 250);
                assertThat(delivered).containsExactlyElementsOf(rows(sql, "SELECT json_object('sale', id) FROM sale"));
            } finally {
                consumer.cancel(true);
            }
        }
    }
}
