package io.quorlite.internal.sql.routing;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients on all members that run read-then-write transactions while the leader is stopped. */
@Full
@Timeout(180)
@RealTime
@SafetyVerdict
class RoutingSessionTest {
    private static final int CLIENTS_EACH = 2;
    private static final int ENOUGH = 150;

    @TempDir
    private Path temp;

    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private final Set<String> rolledBack = ConcurrentHashMap.newKeySet();
    private final Set<String> unknown = ConcurrentHashMap.newKeySet();
    private volatile boolean over;

    @Test
    void reportedTransactionOutcomesMatchDataAfterLeaderStops() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(temp, settings -> {}).startAll()) {
            MemberStore first = cluster.member(cluster.follower());
            get(first.databases().create("app"));
            try (Session session = session(first)) {
                session.execute(Request.of("CREATE TABLE total(n); INSERT INTO total VALUES (0);"
                        + " CREATE TABLE done(id PRIMARY KEY, n)"));
            }
            ExecutorService threads = Executors.newFixedThreadPool(LoopbackCluster.SIZE * CLIENTS_EACH);
            List<Future<?>> clients = new ArrayList<>();
            for (int member = 0; member < LoopbackCluster.SIZE; member++) {
                MemberStore store = cluster.member(member);
                for (int i = 0; i < CLIENTS_EACH; i++) {
                    String name = member + "." + i;
                    clients.add(threads.submit(() -> work(store, name)));
                }
            }
            await("the first", () -> committed.size() >= ENOUGH);
            cluster.stop(cluster.leader());
            await("as many with another leader", () -> committed.size() >= 2 * ENOUGH);
            over = true;
            for (Future<?> client : clients) {
                client.get(60, TimeUnit.SECONDS);
            }
            threads.shutdown();
            for (MemberStore store : cluster.members()) {
                check(store);
            }
        }
    }

    private static Session session(MemberStore store) throws Exception {
        await("the database", () -> DatastoreAccess.database(store, "app") != null);
        return store.databases().source("app", false).open();
    }

    private Void work(MemberStore store, String name) throws Exception {
        try (Session session = session(store)) {
            for (int i = 0; !over && !store.terminated().isDone(); i++) {
                String id = name + "." + i;
                try {
                    increment(session, id);
                    committed.add(id);
                } catch (SessionException e) {
                    assertThat(e)
                            .matches(failure -> failure.is(Condition.CONFLICT)
                                    || failure.is(Condition.UNREACHABLE)
                                    || failure.is(Condition.CLOSED)
                                    || failure.is(Condition.OUTCOME_UNKNOWN));
                    (e.is(Condition.OUTCOME_UNKNOWN) ? unknown : rolledBack).add(id);
                    session.rollback();
                }
            }
        }
        return null;
    }

    private static void increment(Session session, String id) throws SessionException {
        session.begin(Transaction.DEFERRED);
        long total = (Long) value(session, "SELECT n FROM total");
        session.execute(Request.of("INSERT INTO done VALUES (?, ?)", id, total + 1));
        session.execute(Request.of("UPDATE total SET n = ?", total + 1));
        session.commit();
    }

    private static Object value(Session session, String sql) throws SessionException {
        Rows rows = session.execute(Request.of(sql)).all().get(0).rows();
        return Objects.requireNonNull(
                Objects.requireNonNull(rows).first().rows().get(0)[0]);
    }

    private void check(MemberStore store) throws Exception {
        try (Session session = session(store)) {
            Rows rows = session.execute(new Request(
                            "SELECT id FROM done", Request.of("").parameters(), 1_000_000, 0, Transaction.DEFERRED))
                    .all()
                    .get(0)
                    .rows();
            List<String> done = Objects.requireNonNull(rows).first().rows().stream()
                    .map(row -> String.valueOf(row[0]))
                    .toList();
            assertThat(done).containsAll(committed).doesNotContainAnyElementsOf(rolledBack);
            assertThat(committed.size() + unknown.size()).isGreaterThanOrEqualTo(done.size());
            assertThat(value(session, "SELECT n FROM total")).isEqualTo((long) done.size());
            assertThat(value(session, "SELECT count(DISTINCT n) FROM done")).isEqualTo((long) done.size());
        }
    }
}
