package io.quorlite.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.ProcessCluster;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.ClusterAssertions;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.systemtests.fixture.UniqueWrites;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Repeatedly kills the leader of three nodes with {@code SIGKILL} while 16 clients write. */
@Full
@RealTime
@SafetyVerdict
class LeaderKilledTest {
    private static final long WRITES = Effort.of(10_000);
    private static final int KILLS = 5;

    @TempDir
    Path folder;

    @Test
    void losesNoAcknowledgedWriteWhenTheLeaderIsKilledFiveTimes() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(Launcher.path(), folder, 3, List.of())) {
            cluster.startAll();
            UniqueWrites writes = new UniqueWrites(cluster, 16, WRITES);
            writes.start();
            for (int kill = 1; kill <= KILLS; kill++) {
                awaitWrites(writes, kill * WRITES / (KILLS + 2));
                killTheLeaderAndRestartIt(cluster, writes);
            }
            writes.join(120);

            assertThat(writes.count()).isGreaterThanOrEqualTo(WRITES);
            long newest = ClusterAssertions.awaitSameRevision(cluster);
            ClusterAssertions.nothingAcknowledgedIsLost(cluster, writes.acknowledged());
            ClusterAssertions.revisionsHaveNoGap(cluster, newest);
            ClusterAssertions.allHashesAgree(cluster, newest);
            assertThat(newest - 1)
                    .as("revisions used: acknowledged writes, and at most all those of unknown outcome")
                    .isBetween(
                            (long) writes.acknowledged().size(),
                            (long) writes.acknowledged().size()
                                    + writes.unknown().size());
        }
    }

    private static void killTheLeaderAndRestartIt(ProcessCluster cluster, UniqueWrites writes) throws Exception {
        int leader = ClusterAssertions.awaitLeader(cluster);
        cluster.node(leader).kill();
        awaitWrites(writes, Math.min(WRITES, writes.count() + 200));
        cluster.node(leader).start();
        Waiting.until(
                "the killed node answers again",
                Duration.ofSeconds(60),
                () -> cluster.status(leader).getLeader() != 0);
    }

    private static void awaitWrites(UniqueWrites writes, long count) throws InterruptedException {
        Waiting.until(count + " acknowledged writes", Duration.ofSeconds(60), () -> writes.count() >= count);
    }
}
