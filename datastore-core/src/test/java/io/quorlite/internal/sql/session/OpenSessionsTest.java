package io.quorlite.internal.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.sql.changes.TableChanges;
import io.quorlite.internal.sql.storage.InMemoryMember;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@RealTime
class OpenSessionsTest {
    @TempDir
    Path directory;

    /** The timer thread serves all timeouts of the member, and a rollback may take long. */
    @Test
    void idleTransactionIsRolledBackOffTheTimerThread() throws Exception {
        MemoryGroup group = new MemoryGroup(List.of(new Member(1, "m1", new PeerAddress("127.0.0.1", 0), false)));
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        Queue<Runnable> tasks = new ArrayDeque<>();
        try (InMemoryMember member = new InMemoryMember(group, 1, directory.resolve("1.db"));
                TransactionRunner session = member.session();
                OpenSessions sessions = new OpenSessions(tasks::add, InMemoryMember::fail);
                LocalSession client = LocalSession.open(
                        barrier -> session, () -> {}, timer, sessions, new TableChanges(Runnable::run))) {
            sessions.expireIdle(0);
            assertThat(tasks).as("nothing to end").isEmpty();

            client.begin(Transaction.DEFERRED);
            sessions.expireIdle(Long.MAX_VALUE);
            assertThat(tasks).as("not forgotten yet").isEmpty();
            sessions.expireIdle(0);
            sessions.expireIdle(0);
            assertThat(session.inTransaction()).isTrue();
            assertThat(tasks).hasSize(1);
            tasks.remove().run();
            assertThat(session.inTransaction()).isFalse();
        } finally {
            timer.shutdownNow();
        }
    }
}
