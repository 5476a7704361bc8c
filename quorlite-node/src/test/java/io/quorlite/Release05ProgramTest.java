package io.quorlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.HistoryRetention;
import io.quorlite.jdbc.ChangeListener;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.ChangeNotification;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.node.QuorliteNode;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application written against release 0.5, which uses the API that the release added. Never change this class to
 * make it compile or pass: users' applications do not change either.
 */
@RealTime
@SafetyVerdict
@Timeout(120)
@JdkSensitive
class Release05ProgramTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final Op.Put WRITE = Op.Put.of(Bytes.utf8("key"), Bytes.utf8("1"));

    @TempDir
    Path temp;

    @Test
    @Full
    void formsClusterOfNodesAndRestartsWithoutToken() throws Exception {
        int firstPort = FreePorts.drawConsecutive(2);
        int secondPort = FreePorts.drawConsecutive(2);
        assertThatThrownBy(node("a", firstPort)::start).isInstanceOf(IOException.class);

        try (QuorliteNode first = node("a", firstPort).init().start()) {
            first.awaitReady(WAIT);
            CompletableFuture<Void> terminated;
            try (QuorliteNode second =
                    node("b", secondPort).join(first.createJoinToken(WAIT, 1)).start()) {
                second.awaitReady(WAIT);
                execute(second.store(), "CREATE TABLE item (name); INSERT INTO item VALUES ('nut'), ('bolt'), ('x')");
                terminated = second.terminated();
                assertThat(terminated).isNotDone();
            }
            terminated.get();

            try (QuorliteNode second = node("b", secondPort).start()) {
                second.awaitReady(WAIT);
                assertThat(second.store().members())
                        .hasSize(2)
                        .allMatch(member -> member.clientUrls().isEmpty());
                try (Connection shop =
                                second.store().databases().dataSource("shop").getConnection();
                        ResultSet row = shop.createStatement()
                                .executeQuery(
                                        "SELECT shout(name) FROM item WHERE name REGEXP 't$' ORDER BY name COLLATE short")) {
                    assertThat(row.next()).isTrue();
                    assertThat(row.getString(1)).isEqualTo("nut!");
                }
            }
        }
    }

    @Test
    void notifiesListenersOfChangedTables() throws Exception {
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(temp))) {
            execute(store, "CREATE TABLE item (name); CREATE TABLE sale (name)");
            BlockingQueue<ChangeNotification> received = new LinkedBlockingQueue<>();
            CompletableFuture<Void> subscription = store.databases().listen("shop", Set.of("item"), received::add);
            try (ChangeListener listener = store.databases()
                    .dataSource("shop")
                    .unwrap(QuorliteDataSource.class)
                    .listen("item")) {
                ChangeNotification initial = Objects.requireNonNull(listener.next(WAIT));
                assertThat(initial.all()).isTrue();
                assertThat(received.take().all()).isTrue();

                execute(store, "INSERT INTO item VALUES ('nut')");

                ChangeNotification change = Objects.requireNonNull(listener.next(WAIT));
                assertThat(change.affects("ITEM")).isTrue();
                assertThat(change.tables()).containsExactly("item");
                assertThat(change.position()).isGreaterThan(initial.position());
                assertThat(received.take()).isEqualTo(change);
            }
            assertThat(subscription.cancel(false)).isTrue();
        }
    }

    @Test
    @Full
    void compactsHistoryOnlyWithARetention() throws Exception {
        assertThat(DatastoreConfig.inDirectory(temp).historyRetention()).isEqualTo(HistoryRetention.ALL);
        try (Datastore store = Datastore.open(DatastoreConfig.builder(temp)
                .historyRetention(HistoryRetention.of(Duration.ofSeconds(1)))
                .build())) {
            long revision = store.put(WRITE).get().revision();
            store.put(WRITE).get();

            Polling.await("a compaction", () -> store.hash(0).join().compactRevision() >= revision);
        }
    }

    @Test
    void callbackMayWaitForTheStore() throws Exception {
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(temp))) {
            Thread caller = Thread.currentThread();
            // A callback runs on the caller's thread if its put has already completed.
            Polling.await(
                    "a callback on one of the store's threads",
                    () -> store.put(WRITE)
                            .thenApply(first -> {
                                assertThat(store.put(WRITE).join().revision()).isEqualTo(first.revision() + 1);
                                return !Thread.currentThread().equals(caller);
                            })
                            .join());
        }
    }

    private QuorliteNode.Builder node(String name, int peerPort) {
        return QuorliteNode.builder(temp.resolve(name))
                .name(name)
                .advertise("127.0.0.1")
                .set("listen.peer", "127.0.0.1:" + peerPort)
                .set("listen.admin", "127.0.0.1:" + (peerPort + 1))
                .sqlFunction("shout", 1, true, values -> values.get(0) + "!")
                .sqlCollation("short", Comparator.comparingInt(String::length));
    }

    private static void execute(Datastore store, String sql) throws SQLException {
        try (Connection shop = store.databases().dataSource("shop").getConnection()) {
            shop.createStatement().execute(sql);
        }
    }
}
