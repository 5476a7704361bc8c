package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerTransportConfig;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.sofajraft.entity.EnumOutter.EntryType;
import io.quorlite.sofajraft.entity.RaftOutter.EntryMeta;
import io.quorlite.sofajraft.protobuf.ByteString;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a follower that receives a deposed leader's request containing entries of that leader's successor. */
@Timeout(120)
@RealTime
@SafetyVerdict
class DeposedLeaderTest {
    private static final long CLUSTER = 77;
    private static final int APPEND_ENTRIES = 1; // part of the protocol

    @TempDir
    Path directory;

    @Test
    void followerRejectsEntriesFromLaterTermThanRequest() throws Exception {
        Member self = Trio.newMember(4);
        Member leader = new Member(9, "leader", new PeerAddress("127.0.0.1", 1), false);
        AddressBook book = new AddressBook();
        book.put(4, self.peerAddress());
        RaftConfig config = RaftConfig.builder(directory.resolve("raft"), CLUSTER, self)
                .initialMembers(List.of(self, leader))
                .electionTimeout(Duration.ofSeconds(30))
                .build();
        try (FileReplica replica = new FileReplica(directory.resolve("db/entries"));
                RaftReplication follower = new RaftReplication(config);
                PeerTransport peer =
                        new PeerTransport(PeerTransportConfig.of(CLUSTER, 9, new PeerAddress("127.0.0.1", 0)), book)) {
            follower.start(replica);
            peer.start();
            Polling.await("connected", () -> peer.connect(4));

            assertThatThrownBy(() -> append(peer, 5, 6))
                    .isInstanceOf(ExecutionException.class)
                    .hasMessageContaining("later term");
            assertThat(follower.status().lastIndex()).isZero();
            append(peer, 5, 5);
            assertThat(follower.status().lastIndex()).isEqualTo(2);
        }
    }

    private static void append(PeerTransport leader, long term, long lastEntryTerm) throws Exception {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setGroupId("q" + Long.toHexString(CLUSTER))
                .setServerId(MemberIds.text(9) + ":1")
                .setPeerId(PeerIds.of(4).toString())
                .setTerm(term)
                .setPrevLogTerm(0)
                .setPrevLogIndex(0)
                .setCommittedIndex(0)
                .addEntries(entry(term))
                .addEntries(entry(lastEntryTerm))
                .setData(ByteString.copyFromUtf8("ab"))
                .build();
        byte[] answer = leader.call(4, APPEND_ENTRIES, request.toByteArray(), Duration.ofSeconds(30))
                .get(60, TimeUnit.SECONDS);
        assertThat(answer).isNotEmpty();
    }

    private static EntryMeta entry(long term) {
        return EntryMeta.newBuilder()
                .setTerm(term)
                .setType(EntryType.ENTRY_TYPE_DATA)
                .setDataLen(1)
                .build();
    }
}
