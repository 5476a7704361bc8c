package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@RealTime
@Full
class LargeBacklogTest {
    private static final int ENTRIES = 30;
    private static final int ENTRY_BYTES = 3 << 20;

    @TempDir
    Path directory;

    /** The leader sends the backlog in one burst, which exceeds the 64 MiB of its outbound queue. */
    @Test
    void followerCatchesUpWithBacklogThatExceedsOutboundQueue() throws Exception {
        try (Trio trio = new Trio(directory, settings -> settings.logSegmentBytes(64 << 20)).startAll()) {
            int leader = trio.leader();
            int follower = leader % 3 + 1;
            trio.write(follower, "first");
            trio.stop(follower);
            for (int i = 0; i < ENTRIES; i++) {
                trio.write(leader, i + "x".repeat(ENTRY_BYTES));
            }
            long lastIndex = trio.raft(leader).status().lastIndex();

            trio.start(follower);

            // A snapshot would leave the follower's log short, so this wait also shows that the entries arrived.
            Polling.await(
                    "the follower's log", () -> trio.raft(follower).counts().entries() >= lastIndex);
            assertThat(trio.raft(follower).status().leaderId()).isPositive();
        }
    }
}
