package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.internal.raft.transport.SlowLink;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests two voters on a link of 1 Mbit/s with 100 ms of delay. Late heartbeats would make the leader step down. */
@Full
@RealTime
@Timeout(180)
class SlowLinkTest {
    private static final int BYTES_PER_SECOND = 125_000;

    /** More than the link carries within any fixed timeout of an RPC. */
    private static final int DATA_BYTES = 1_100_000;

    @TempDir
    Path directory;

    @Test
    void largeEntryCommitsOnceAndCausesNoElection() throws Exception {
        try (SlowLink link = new SlowLink(100);
                Trio trio = behind(link)) {
            List<Member> two = trio.members().subList(0, 2);
            trio.start(two.get(0), two);
            trio.start(two.get(1), two);
            int leader = trio.leader(1, 2);
            trio.write(leader, "small");
            long term = trio.raft(leader).status().term();
            link.limit(BYTES_PER_SECOND);

            CompletableFuture<Long> large = trio.replica(leader).propose(trio.raft(leader), "x".repeat(DATA_BYTES));
            Polling.await("the transfer has begun", () -> link.sentBytes() > DATA_BYTES / 10);
            trio.raft(leader).readBarrier().get(60, TimeUnit.SECONDS);

            assertThat(large)
                    .as("the entry that the read's heartbeats overtook")
                    .isNotDone();
            large.get(60, TimeUnit.SECONDS);
            assertThat(trio.raft(leader).status().term()).isEqualTo(term);
            assertThat(link.sentBytes()).isLessThan(DATA_BYTES * 13L / 10);
        }
    }

    @Test
    void joiningMemberDownloadsSnapshotOnce() throws Exception {
        try (SlowLink link = new SlowLink(100);
                Trio trio = behind(link)) {
            Member first = trio.members().get(0);
            trio.start(first, List.of(first));
            trio.write(1, "x".repeat(DATA_BYTES));
            trio.raft(1).compactLog().get(60, TimeUnit.SECONDS);
            link.limit(BYTES_PER_SECOND);

            trio.start(trio.members().get(1), List.of());
            trio.raft(1)
                    .changeMember(new MemberChange.AddLearner(trio.members().get(1)))
                    .get(60, TimeUnit.SECONDS);

            Polling.await("the snapshot is installed", () -> trio.replica(2).installs > 0);
            assertThat(link.sentBytes()).isLessThan(DATA_BYTES * 13L / 10);
        }
    }

    private Trio behind(SlowLink link) throws IOException {
        Trio trio = new Trio(directory, settings -> settings.networked(true).logTailEntries(0));
        for (int id = 1; id <= 2; id++) {
            PeerAddress hidden = Trio.newMember(id).peerAddress();
            trio.listenOn(id, hidden);
            link.forward(trio.members().get(id - 1).peerAddress(), hidden, id - 1);
        }
        return trio;
    }
}
