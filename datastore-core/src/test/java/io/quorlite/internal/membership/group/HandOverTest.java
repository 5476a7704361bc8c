package io.quorlite.internal.membership.group;

import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.GrowingCluster;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a leader transfers leadership when it shuts down cleanly. */
@Timeout(180)
@Full
@RealTime
@SafetyVerdict
class HandOverTest {
    @TempDir
    Path temp;

    @Test
    void transfersLeadershipToReachableVoterInOneTerm() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(temp, settings -> {}).startAll()) {
            put(cluster.member(0), "a", "1");
            cluster.awaitEqual();
            int leader = cluster.leader();
            int online = (leader + 1) % 3;
            cluster.stop((leader + 2) % 3); // equally up to date, but unreachable
            await(
                    "silence",
                    () -> cluster.member(leader).membership().progress().stream()
                            .anyMatch(each -> each.silentMillis() > 600 && each.silentMillis() < Long.MAX_VALUE));
            long term = cluster.member(leader).status().replication().term();
            MemberStore successor = cluster.member(online);

            LoopbackCluster.get(cluster.member(leader).transferLeadership(0));

            await("the successor", () -> successor.status().replication().isLeader());
            assertThat(successor.status().replication().term()).isEqualTo(term + 1);
        }
    }

    @Test
    void rollingRestartUnderLoadLosesNoWrite(TestReporter reporter) throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(temp, settings -> {}).startAll()) {
            AtomicBoolean stop = new AtomicBoolean();
            AtomicInteger written = new AtomicInteger();
            AtomicInteger current = new AtomicInteger();
            AtomicLong pauseMax = new AtomicLong();
            AtomicLong stopping = new AtomicLong(-1); // the member that the writer currently avoids
            Thread writer = new Thread(
                    () -> {
                        long last = System.nanoTime();
                        while (!stop.get()) {
                            int target = stopping.get() == current.get() ? (current.get() + 1) % 3 : current.get();
                            try {
                                put(cluster.member(target), "key-" + written.get(), "v");
                                written.incrementAndGet();
                                long now = System.nanoTime();
                                pauseMax.accumulateAndGet(now - last, Math::max);
                                last = now;
                            } catch (ExecutionException e) {
                                // Retry, as any client would.
                            } catch (Exception e) {
                                throw new AssertionError(e);
                            }
                        }
                    },
                    "writer");
            writer.start();
            await("load", () -> written.get() > 200);
            for (int round = 0; round < 3; round++) {
                int leader = cluster.leader();
                stopping.set(leader);
                current.set((leader + 1) % 3);
                pauseMax.set(0);
                int before = written.get();
                cluster.stop(leader);
                await("writes", () -> written.get() > before + 100);
                reporter.publishEntry(
                        "longest pause of writes, ms", String.valueOf(TimeUnit.NANOSECONDS.toMillis(pauseMax.get())));
                cluster.start(leader);
                MemberStore back = cluster.member(leader);
                GrowingCluster.retried(() -> LoopbackCluster.get(back.checkLinearizable()));
            }
            stop.set(true);
            writer.join();

            cluster.awaitEqual();
            assertThat(cluster.member(0).revision()).isGreaterThan(written.get());
            assertThat(List.of(0, 1, 2))
                    .allSatisfy(number ->
                            assertThat(cluster.member(number).members()).hasSize(3));
        }
    }
}
