package io.quorlite.internal.raft.swarm;

import static io.quorlite.internal.raft.swarm.FaultyMember.succeeds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Polling;
import io.quorlite.testing.SafetyVerdict;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The swarm's workload of keys, leases and SQL. The clients check their own results. Thread-safe. */
final class SwarmClients implements AutoCloseable {
    private static final long TTL_SECONDS = 2;
    private static final Bytes LARGE = Bytes.wrap(new byte[100_000]);

    private final List<FaultyMember> members;
    private final ClientThreads threads = new ClientThreads();
    private final List<Counter> counters = new ArrayList<>();
    private final Set<Bytes> acknowledgedKeys = ConcurrentHashMap.newKeySet();
    private final Set<Long> acknowledgedRows = ConcurrentHashMap.newKeySet();
    private final AtomicLong acknowledgedRevision = new AtomicLong();
    private final AtomicLong numbers = new AtomicLong();
    private final boolean usesSql;

    SwarmClients(List<FaultyMember> members, SplittableRandom random) {
        this.members = members;
        this.usesSql = random.nextInt(3) == 0;
        if (usesSql) {
            Polling.await(
                    "the table", () -> execute(members.get(0), "CREATE TABLE IF NOT EXISTS t(n); " + Counter.SCHEMA));
        }
        for (FaultyMember member : members) {
            threads.repeat(random.split(), 40 * members.size(), own -> writeAndRead(member, own));
            if (usesSql) {
                threads.repeat(random.split(), 200 * members.size(), own -> insert(member));
            }
        }
        threads.repeat(random.split(), 100, this::holdLease);
        threads.repeat(random.split(), 100, this::holdLease);
        for (FaultyMember member : members) {
            for (Counter.Kind kind :
                    usesSql ? List.of(Counter.Kind.PUT, Counter.Kind.AUTO_COMMIT) : List.of(Counter.Kind.PUT)) {
                Counter counter = new Counter(member, kind);
                counters.add(counter);
                threads.repeat(random.split(), 100 * members.size(), own -> counter.increment());
            }
        }
    }

    private void writeAndRead(FaultyMember member, SplittableRandom random) {
        Bytes key = Bytes.utf8("key/" + numbers.incrementAndGet());
        var put = member.store().put(Op.Put.of(key, random.nextInt(50) == 0 ? LARGE : key));
        if (succeeds(put)) {
            acknowledgedKeys.add(key);
            acknowledgedRevision.accumulateAndGet(put.join().revision(), Math::max);
        }
        if (put.isCompletedExceptionally() || random.nextInt(4) == 0) {
            long floor = acknowledgedRevision.get();
            var read = member.read("probe");
            if (succeeds(read)) {
                assertThat(read.join().revision())
                        .as("the revision that %s reads", member)
                        .isGreaterThanOrEqualTo(floor);
            }
        }
    }

    /**
     * Renews a lease at random times, some too late, until it ends. It must outlive each acknowledged renewal's TTL.
     */
    private void holdLease(SplittableRandom random) throws InterruptedException {
        long id = numbers.incrementAndGet();
        long renewedNanos = System.nanoTime();
        boolean exists = succeeds(anyStore(random).grantLease(id, TTL_SECONDS));
        while (exists && threads.pause(200)) {
            long sentNanos = System.nanoTime();
            if (random.nextInt(8) == 0) {
                var renewal = anyStore(random).keepLeaseAlive(id);
                if (succeeds(renewal) && renewal.join() > 0) {
                    renewedNanos = sentNanos;
                }
            }
            var status = anyStore(random).leaseTimeToLive(id, false);
            if (succeeds(status) && status.join().remainingSeconds() < 0) {
                exists = false;
                assertThat(Duration.ofNanos(System.nanoTime() - renewedNanos))
                        .as("the life of lease %d after its last renewal", id)
                        .isGreaterThan(Duration.ofSeconds(TTL_SECONDS).minusMillis(1));
            }
        }
    }

    private MemberStore anyStore(SplittableRandom random) {
        return members.get(random.nextInt(members.size())).store();
    }

    private boolean insert(FaultyMember member) {
        long row = numbers.incrementAndGet();
        return execute(member, "INSERT INTO t VALUES (" + row + ")") && acknowledgedRows.add(row);
    }

    private static boolean execute(FaultyMember member, String sql) {
        try (Connection connection = member.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
            return true;
        } catch (SQLException unavailable) {
            return false;
        }
    }

    /** Waits until {@code member} serves, and checks that it has every write that was acknowledged before. */
    void verify(FaultyMember member) {
        member.awaitWrite();
        counters.stream()
                .filter(counter -> counter.member == member)
                .forEach(counter -> Polling.await("the counter " + counter, counter::verify));
        Polling.await("the keys of " + member, () -> readsAllKeys(member));
        if (usesSql) {
            Polling.await("the rows of " + member, () -> insert(member) && readsAllRows(member));
        }
    }

    @SafetyVerdict
    private boolean readsAllKeys(FaultyMember member) {
        Set<Bytes> missing = new HashSet<>(acknowledgedKeys);
        var read = member.store().range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE);
        if (!succeeds(read)) {
            return false;
        }
        read.join().kvs().forEach(each -> missing.remove(each.key()));
        assertThat(missing).as("the acknowledged keys that %s lacks", member).isEmpty();
        return true;
    }

    @SafetyVerdict
    private boolean readsAllRows(FaultyMember member) {
        List<Long> expected = List.copyOf(acknowledgedRows);
        List<Long> found = new ArrayList<>();
        try (Connection connection = member.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT n FROM t")) {
            while (rows.next()) {
                found.add(rows.getLong(1));
            }
        } catch (SQLException unavailable) {
            return false;
        }
        assertThat(found).doesNotHaveDuplicates().containsAll(expected);
        return true;
    }

    /** Stops the clients, and throws if one of them has seen a violation. */
    @Override
    @SafetyVerdict
    public void close() {
        threads.close();
    }
}
