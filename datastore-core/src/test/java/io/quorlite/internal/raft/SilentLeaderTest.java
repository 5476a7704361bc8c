package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.raft.transport.FaultyNetwork;
import io.quorlite.internal.raft.transport.FaultyTransport;
import io.quorlite.replication.Member;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a leader whose connections stay open but carry no data, as if the leader or its followers were starved of CPU.
 */
@Full
@RealTime
class SilentLeaderTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

    @TempDir
    Path directory;

    private final FaultyNetwork network = new FaultyNetwork(1);
    private final List<RaftReplication> rafts = new ArrayList<>();
    private final List<FileReplica> replicas = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        List<Member> members = List.of(Trio.newMember(1), Trio.newMember(2), Trio.newMember(3));
        for (Member self : members) {
            RaftConfig config = RaftConfig.builder(directory.resolve("raft" + self.id()), 77, self)
                    .initialMembers(members)
                    .electionTimeout(ELECTION_TIMEOUT)
                    .build();
            FileReplica replica =
                    new FileReplica(directory.resolve("db" + self.id()).resolve("entries"));
            RaftReplication raft = new RaftReplication(
                    config,
                    new RaftEnvironment(
                            Disk.local(),
                            (transport, book, admission) -> new FaultyTransport(network, transport, book, admission),
                            RaftEnvironment.REAL.timers()));
            replicas.add(replica);
            rafts.add(raft);
            raft.start(replica);
        }
    }

    @AfterEach
    void stop() throws IOException {
        network.heal();
        rafts.forEach(RaftReplication::close);
        for (FileReplica replica : replicas) {
            replica.close();
        }
        network.close();
    }

    @Test
    void silentLeaderSurvivesTwoElectionTimeoutsButIsEventuallyReplaced() throws Exception {
        Polling.await(
                "a leader all know",
                () -> rafts.stream()
                        .allMatch(raft -> raft.status().leaderId() != 0
                                && raft.status().leaderId()
                                        == rafts.get(0).status().leaderId()));
        int leader = (int) rafts.get(0).status().leaderId() - 1;
        replicas.get(leader).propose(rafts.get(leader), "before").get(60, TimeUnit.SECONDS);
        ReplicationStatus before = rafts.get(leader).status();

        silence(before.leaderId());
        Polling.await(
                "silent",
                () -> rafts.get(leader).progress().stream()
                        .filter(member -> member.memberId() != before.leaderId())
                        .allMatch(member -> member.silentMillis() >= 2 * ELECTION_TIMEOUT.toMillis()));
        network.heal();

        replicas.get(leader).propose(rafts.get(leader), "after").get(60, TimeUnit.SECONDS);
        assertThat(rafts).allSatisfy(raft -> {
            assertThat(raft.status().leaderId()).isEqualTo(before.leaderId());
            assertThat(raft.status().term()).isEqualTo(before.term());
        });

        silence(before.leaderId());
        Polling.await(
                "another leader",
                () -> rafts.stream()
                        .anyMatch(raft ->
                                raft.status().isLeader() && raft.status().term() > before.term()));
    }

    private void silence(long leaderId) {
        for (long id = 1; id <= 3; id++) {
            if (id != leaderId) {
                network.cut(leaderId, id);
                network.cut(id, leaderId);
            }
        }
    }
}
