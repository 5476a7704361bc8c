package io.quorlite.internal.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.storage.InMemoryMember;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests concurrent read-modify-write increments while the leader keeps changing. */
@Timeout(120)
@RealTime
@SafetyVerdict
class IncrementsTest {
    private static final int CLIENTS = 8;
    private static final int INCREMENTS = 30;
    private static final int ATTEMPTS_MAX = 2_000;
    private static final int COUNTERS = 4;

    @TempDir
    Path directory;

    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicInteger unknown = new AtomicInteger();
    private final List<InMemoryMember> members = new ArrayList<>();

    @Test
    void noIncrementIsLostOrAppliedTwice() throws Exception {
        MemoryGroup group = new MemoryGroup(LongStream.rangeClosed(1, 3)
                .mapToObj(id -> new Member(id, "m" + id, new PeerAddress("127.0.0.1", 0), false))
                .toList());
        for (long id = 1; id <= 3; id++) {
            members.add(new InMemoryMember(group, id, directory.resolve(id + ".db")));
        }
        retry("CREATE TABLE counter(id INTEGER PRIMARY KEY, n INTEGER)");
        retry("INSERT INTO counter VALUES (0, 0), (1, 0), (2, 0), (3, 0)");

        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            running.add(clients.submit(this::incrementAll));
        }
        for (long leader = 2; !running.stream().allMatch(Future::isDone); leader++) {
            TimeUnit.MILLISECONDS.sleep(20);
            group.elect(1 + leader % 3);
        }
        for (Future<?> client : running) {
            client.get();
        }
        clients.shutdown();

        for (InMemoryMember member : members) {
            member.awaitApplied();
        }
        members.forEach(InMemoryMember::close);
        for (long id = 1; id <= 3; id++) {
            assertThat(members.get((int) id - 1).fatal()).isNull();
            try (Connection file = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve(id + ".db"))) {
                assertThat((int) SqliteDatabase.queryLong(file, "SELECT sum(n) FROM counter"))
                        .as("the sum on member %d", id)
                        .isBetween(acknowledged.get(), acknowledged.get() + unknown.get());
            }
        }
        assertThat(acknowledged.get() + unknown.get()).isEqualTo(CLIENTS * INCREMENTS);
    }

    private void incrementAll() {
        for (int i = 0; i < INCREMENTS; i++) {
            long counter = i % COUNTERS;
            try {
                retry(session -> increment(session, counter));
                acknowledged.incrementAndGet();
            } catch (SqlFailure e) {
                assertThat(e.kind()).isEqualTo(SqlFailure.Kind.OUTCOME_UNKNOWN);
                unknown.incrementAndGet();
            }
        }
    }

    private static void increment(TransactionRunner session, long counter) throws SqlFailure {
        session.begin(false);
        long n = Long.parseLong(TransactionRunnerTest.run(session, "SELECT n FROM counter WHERE id = ?", counter));
        LockSupport.parkNanos(50_000);
        TransactionRunnerTest.run(session, "UPDATE counter SET n = ? WHERE id = ?", n + 1, counter);
        session.commit();
    }

    private interface Attempt {
        void on(TransactionRunner session) throws SqlFailure;
    }

    private void retry(String sql) throws SqlFailure {
        retry(session -> TransactionRunnerTest.run(session, sql));
    }

    /** Retries an attempt on each member in turn, until it succeeds on the leader. */
    private void retry(Attempt attempt) throws SqlFailure {
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            try (TransactionRunner session = members.get(i % members.size()).session()) {
                attempt.on(session);
                return;
            } catch (SqlFailure e) {
                if (e.kind() != SqlFailure.Kind.CONFLICT) {
                    throw e;
                }
                LockSupport.parkNanos(100_000); // give the new leader time to take over
            }
        }
        throw new AssertionError("nobody led");
    }
}
