package io.quorlite.internal.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.SqlRows;
import io.quorlite.internal.sql.storage.InMemoryMember;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests clients that pause, run slow statements, roll back and are cancelled, while the leader keeps changing. Every
 * reported outcome must hold on all members, and every transaction must be atomic.
 */
@Timeout(120)
@Full
@RealTime
@SafetyVerdict
class ReportedOutcomesTest {
    private static final int CLIENTS = 8;
    private static final int TRANSACTIONS = 60;
    private static final int ROWS = 3;

    private static final String COSTLY =
            "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 500000) SELECT max(i) FROM n";

    private enum Outcome {
        KEPT,
        UNDONE,
        UNKNOWN
    }

    @TempDir
    Path directory;

    private final long seed = Seeds.first();
    private final Map<String, Outcome> outcomes = new ConcurrentHashMap<>();
    private final List<InMemoryMember> members = new ArrayList<>();
    private final ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private volatile int leader;

    @AfterEach
    void close() {
        clients.shutdownNow();
        timer.shutdownNow();
        members.forEach(InMemoryMember::close);
    }

    @Test
    void reportedOutcomesHoldOnAllMembers() throws Exception {
        MemoryGroup group = new MemoryGroup(LongStream.rangeClosed(1, 3)
                .mapToObj(id -> new Member(id, "m" + id, new PeerAddress("127.0.0.1", 0), false))
                .toList());
        for (long id = 1; id <= 3; id++) {
            members.add(new InMemoryMember(group, id, directory.resolve(id + ".db")));
        }
        group.elect(1);
        writeOnLeader("CREATE TABLE t(id INTEGER PRIMARY KEY, name, UNIQUE(name, id))");

        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            int client = i;
            running.add(clients.submit(() -> work(client, new Random(seed + client))));
        }
        while (!running.stream().allMatch(Future::isDone)) {
            TimeUnit.MILLISECONDS.sleep(200);
            int next = (leader + 1) % members.size();
            group.elect(next + 1);
            leader = next;
        }
        for (Future<?> client : running) {
            client.get();
        }
        writeOnLeader("CREATE TABLE last(x)"); // ordered after all transactions with an unknown outcome

        List<String> first = rows(members.get(0));
        for (InMemoryMember member : members) {
            assertThat(member.fatal()).isNull();
            assertThat(rows(member)).as("seed %d", seed).isEqualTo(first);
        }
        outcomes.forEach((name, outcome) -> {
            long rows = first.stream().filter(name::equals).count();
            assertThat(rows)
                    .as("rows of %s %s, seed %d", outcome, name, seed)
                    .isIn(
                            switch (outcome) {
                                case KEPT -> List.of((long) ROWS);
                                case UNDONE -> List.of(0L);
                                case UNKNOWN -> List.of(0L, (long) ROWS);
                            });
        });
        assertThat(outcomes).containsValue(Outcome.KEPT);
    }

    private void work(int client, Random random) {
        for (int i = 0; i < TRANSACTIONS; i++) {
            String name = client + "-" + i;
            Outcome outcome = Outcome.UNDONE;
            try (TransactionRunner session = members.get(leader).session()) {
                outcome = write(session, name, random);
            } catch (SqlFailure e) {
                outcome = e.kind() == SqlFailure.Kind.OUTCOME_UNKNOWN ? Outcome.UNKNOWN : Outcome.UNDONE;
            }
            outcomes.put(name, outcome);
        }
    }

    private Outcome write(TransactionRunner session, String name, Random random) throws SqlFailure {
        Future<?> cancel = random.nextInt(3) == 0
                ? timer.schedule(session::cancel, random.nextInt(100), TimeUnit.MILLISECONDS)
                : null;
        session.begin(random.nextInt(4) == 0);
        for (int row = 0; row < ROWS; row++) {
            TransactionRunnerTest.run(session, "INSERT INTO t(name) VALUES (?)", name);
            switch (random.nextInt(15)) {
                case 0 -> TransactionRunnerTest.run(session, COSTLY);
                case 1 -> TransactionRunnerTest.run(session, "PRAGMA defer_foreign_keys = ON");
                case 2, 3 -> TransactionRunnerTest.run(session, "SELECT count(*) FROM t WHERE name = ?", name);
                case 4, 5 -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(20)));
                default -> {}
            }
        }
        if (cancel != null) {
            cancel.cancel(false);
        }
        if (random.nextInt(8) == 0) {
            session.rollback();
            return Outcome.UNDONE;
        }
        session.commit();
        return Outcome.KEPT;
    }

    private void writeOnLeader(String sql) throws SqlFailure {
        try (TransactionRunner session = members.get(leader).session()) {
            while (true) {
                InMemoryMember.awaitLeading(session);
                try {
                    TransactionRunnerTest.run(session, sql);
                    return;
                } catch (SqlFailure e) {
                    if (e.kind() != SqlFailure.Kind.CONFLICT) { // a conflict means that another election intervened
                        throw e;
                    }
                }
            }
        }
    }

    private static List<String> rows(InMemoryMember member) throws SqlFailure {
        try (TransactionRunner session = member.session()) {
            SqlRows rows = session.execute("SELECT name FROM t ORDER BY id", List.of(List.of()))
                    .get(0)
                    .rows();
            return rows == null
                    ? List.of()
                    : rows.rows().stream().map(row -> String.valueOf(row[0])).toList();
        }
    }
}
