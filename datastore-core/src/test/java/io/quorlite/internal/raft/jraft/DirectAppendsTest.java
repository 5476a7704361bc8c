package io.quorlite.internal.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.sofajraft.Node;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.entity.Task;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@RealTime
@SafetyVerdict
@JdkSensitive
class DirectAppendsTest {
    private final EngineGroup group = new EngineGroup(2_000, 0x11L);
    private EngineMember leader;
    private DirectAppends appends;

    @BeforeEach
    void start() throws Exception {
        leader = group.start().leader();
        appends = new DirectAppends(leader.node(), leader.transport().eventLoop());
    }

    @AfterEach
    void stop() {
        group.close();
    }

    private static Task task(int number) {
        return new Task(ByteBuffer.allocate(4).putInt(0, number), status -> {});
    }

    private static Lock lockOf(Node node) throws ReflectiveOperationException {
        Field field = NodeImpl.class.getDeclaredField("writeLock");
        field.setAccessible(true);
        return (Lock) field.get(node);
    }

    private Kind rejectionOf(long term) throws Exception {
        CompletableFuture<Status> outcome = new CompletableFuture<>();
        appends.propose(new Task(ByteBuffer.allocate(4), outcome::complete, term));
        return Objects.requireNonNull(ProposalRejection.of(outcome.get(60, TimeUnit.SECONDS)))
                .kind();
    }

    @Test
    void entryIsInLogWhenCallReturns() {
        long before = leader.node().getLastLogIndex();

        Polling.await("the node's lock is free", () -> appends.tryAppend(task(7)));

        assertThat(leader.node().getLastLogIndex()).isEqualTo(before + 1);
        Polling.await("the entry is applied", () -> leader.appliedCount() == 1);
        assertThat(leader.applied()).containsExactly(7);
    }

    @Test
    void neitherWaitsForNodeLockNorOvertakesQueuedProposals() throws Exception {
        Lock lock = lockOf(leader.node());
        int rounds = 100;
        for (int round = 0; round < rounds; round++) {
            Task queued = task(2 * round);
            lock.lock();
            try {
                CompletableFuture.runAsync(() -> appends.propose(queued)).get(60, TimeUnit.SECONDS);
            } finally {
                lock.unlock();
            }
            appends.propose(task(2 * round + 1));
        }

        Polling.await("all are applied", () -> leader.appliedCount() == 2 * rounds);
        assertThat(leader.applied())
                .isEqualTo(IntStream.range(0, 2 * rounds).boxed().toList());
    }

    @Test
    void rejectsProposalOfAnotherTermOrForStoppedNode() throws Exception {
        assertThat(rejectionOf(99)).isEqualTo(Kind.NOT_LEADER);

        leader.stop();

        assertThat(rejectionOf(-1)).isEqualTo(Kind.STOPPED);
    }
}
