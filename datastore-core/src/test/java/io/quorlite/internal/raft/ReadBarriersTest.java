package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.replication.ReplicationException;
import io.quorlite.replication.ReplicationException.Kind;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@RealTime
@SafetyVerdict
class ReadBarriersTest {
    /** A node that was never started rejects entries just like a stopped one, and stands in for it here. */
    @Test
    void barrierDuringMembershipChangeFailsIfNodeIsStopped() throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            Leadership leadership = new Leadership(view -> {});
            leadership.leading(1, 1);
            leadership.ready();
            ReadBarriers barriers = new ReadBarriers(
                    new EngineNode("ended", PeerIds.of(1)), leadership, null, () -> true, timer, Duration.ofMinutes(1));

            CompletableFuture<Throwable> refusal = barriers.barrier().handle((index, failure) -> failure);

            assertThat(refusal.get(30, TimeUnit.SECONDS))
                    .isInstanceOfSatisfying(
                            ReplicationException.class,
                            refused -> assertThat(refused.kind()).isEqualTo(Kind.STOPPED));
        } finally {
            timer.shutdownNow();
        }
    }
}
