package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerTransportConfig;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.sofajraft.rpc.RpcRequests.RequestVoteRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.RequestVoteResponse;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a restarted follower that requests a pre-vote from its leader before the leader has reconnected to it. */
@Timeout(120)
@RealTime
@Full
class PreVoteTest {
    private static final long CLUSTER = 77;
    private static final int REQUEST_VOTE = 2; // part of the protocol
    private static final int ASKED = 60;

    @TempDir
    Path directory;

    @Test
    void leaderDeniesPreVotes() throws Exception {
        try (Trio trio = new Trio(directory, b -> b).startAll()) {
            int leader = trio.leader();
            int away = trio.follower();
            trio.stop(away);
            ReplicationStatus status = trio.raft(leader).status();
            AddressBook book = new AddressBook();
            book.put(leader, trio.members().get(leader - 1).peerAddress());
            try (PeerTransport restarted =
                    new PeerTransport(PeerTransportConfig.of(CLUSTER, away, new PeerAddress("127.0.0.1", 0)), book)) {
                restarted.start();
                Polling.await("connected", () -> restarted.connect(leader));
                for (int i = 0; i < ASKED; i++) {
                    // covers the whole period in which the leader still considers it alive
                    assertThat(preVote(restarted, away, leader, status).getGranted())
                            .isFalse();
                    TimeUnit.MILLISECONDS.sleep(30);
                }
            }
        }
    }

    private static RequestVoteResponse preVote(PeerTransport from, int candidate, int leader, ReplicationStatus status)
            throws Exception {
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setGroupId("q" + Long.toHexString(CLUSTER))
                .setServerId(PeerIds.of(candidate).toString())
                .setPeerId(PeerIds.of(leader).toString())
                .setTerm(status.term() + 1)
                .setLastLogTerm(status.term())
                .setLastLogIndex(status.lastIndex())
                .setPreVote(true)
                .build();
        byte[] answer = from.call(leader, REQUEST_VOTE, request.toByteArray(), Duration.ofSeconds(30))
                .get(60, TimeUnit.SECONDS);
        return RequestVoteResponse.parseFrom(Arrays.copyOfRange(answer, 1, answer.length));
    }
}
