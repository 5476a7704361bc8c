package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.quorlite.internal.support.EventLoops;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@RealTime
class ProposalsTest {
    private static final int IN_FLIGHT_MAX = 8;
    private static final Duration LONG = Duration.ofSeconds(60);

    private static Trio trio;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        trio = new Trio(
                        directory,
                        config -> config.inFlightMax(IN_FLIGHT_MAX, 64 << 20).forwardTimeout(LONG))
                .startAll();
        trio.write(trio.follower(), "first");
    }

    @AfterAll
    static void stop() throws Exception {
        trio.close();
    }

    /** The leader does not respond, so only the follower's own log can free the capacity. */
    @Test
    void committedEntryEndsForwardedProposal() throws Exception {
        int follower = trio.follower();

        for (int i = 0; i < 3 * IN_FLIGHT_MAX; i++) {
            trio.replica(follower)
                    .propose(trio.raft(follower), "forwarded " + i)
                    .get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void replicationDoesNotDependOnEventLoopThatProposed() throws Exception {
        int leader = trio.leader();
        EventLoopGroup client = EventLoops.start(1, "busy-client");
        try {
            long index = client.submit(() -> trio.replica(leader)
                            .propose(trio.raft(leader), "from a blocked loop")
                            .get(20, TimeUnit.SECONDS))
                    .get();

            assertThat(index).isPositive();
        } finally {
            var unused = client.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }
}
