package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.log.LogOptions;
import io.quorlite.internal.raft.log.SegmentedLogStorage;
import io.quorlite.internal.raft.log.VoteStore;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerTransportConfig;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.sofajraft.entity.EnumOutter.EntryType;
import io.quorlite.sofajraft.entity.LogEntry;
import io.quorlite.sofajraft.entity.LogId;
import io.quorlite.sofajraft.entity.PeerId;
import io.quorlite.sofajraft.rpc.RpcRequests.RequestVoteRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.RequestVoteResponse;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests members whose log ends before their database's applied index. */
@Timeout(180)
@Full
@RealTime
@SafetyVerdict
class LostLogTailPolicyTest {
    private static final long CLUSTER = 77;
    private static final int REQUEST_VOTE = 2; // part of the protocol
    private static final int LOGGED = 90;
    private static final int APPLIED = 100;

    @TempDir
    Path directory;

    @Test
    void deniesVoteToCandidateThatLacksAppliedEntries() throws Exception {
        Member self = Trio.newMember(4);
        Member other = new Member(9, "other", new PeerAddress("127.0.0.1", 1), false);
        leaveALogThatIsTooShort();
        try (FileReplica replica = replica();
                RaftReplication member = new RaftReplication(config(self, List.of(self, other)))) {
            member.start(replica);

            assertThat(granted(self, 3, APPLIED - 1)).isFalse();
            assertThat(granted(self, 2, 1000)).isFalse();
            assertThat(granted(self, 3, APPLIED)).isTrue();
        }
    }

    @Test
    void soleVoterWithLostTailFailsToStart() throws Exception {
        Member self = Trio.newMember(4);
        leaveALogThatIsTooShort();
        try (FileReplica replica = replica();
                RaftReplication member = new RaftReplication(config(self, List.of(self)))) {
            assertThatThrownBy(() -> member.start(replica))
                    .isInstanceOf(CorruptLogException.class)
                    .hasMessageContaining("the Raft log ends at index 90");
        }
    }

    @Test
    void mayLeadAfterReceivingMissingEntries() throws Exception {
        try (Trio trio = new Trio(directory, b -> b).startAll()) {
            int leader = trio.leader();
            for (int i = 0; i < 50; i++) {
                trio.replica(leader).propose(trio.raft(leader), "entry " + i).get(60, TimeUnit.SECONDS);
            }
            List<String> all = trio.replica(leader).applied();
            for (int id = 1; id <= 3; id++) {
                int each = id;
                Polling.await("applied", () -> trio.replica(each).applied().equals(all));
            }
            for (int id = 1; id <= 3; id++) {
                trio.stop(id);
            }
            cutLog(directory.resolve("raft2/log"), 20);

            for (int id = 1; id <= 3; id++) {
                trio.start(id);
            }
            int next = trio.leader();
            assertThat(next).as("the leader").isNotEqualTo(2);
            trio.replica(next).propose(trio.raft(next), "after").get(60, TimeUnit.SECONDS);
            Polling.await("the rest came", () -> trio.replica(2).applied().contains("after"));

            trio.raft(next).transferLeadership(2).get(60, TimeUnit.SECONDS);
            Polling.await("it leads", () -> trio.raft(2).status().isLeader());
            trio.replica(2).propose(trio.raft(2), "its own").get(60, TimeUnit.SECONDS);
            assertThat(trio.replica(2).applied())
                    .startsWith(all.toArray(new String[0]))
                    .endsWith("after", "its own");
        }
    }

    private static void cutLog(Path log, int entries) throws IOException {
        SegmentedLogStorage opened = SegmentedLogStorage.open(log, LogOptions.DEFAULT, failure -> {});
        assertThat(opened.truncateSuffix(opened.getLastLogIndex() - entries)).isTrue();
        opened.shutdown();
    }

    private void leaveALogThatIsTooShort() throws IOException {
        SegmentedLogStorage log =
                SegmentedLogStorage.open(directory.resolve("raft/log"), LogOptions.DEFAULT, failure -> {});
        List<LogEntry> logged = new ArrayList<>();
        List<CommittedEntry> applied = new ArrayList<>();
        for (int index = 1; index <= APPLIED; index++) {
            byte[] data = ("entry " + index).getBytes(StandardCharsets.UTF_8);
            applied.add(new CommittedEntry(index, 3, data));
            if (index <= LOGGED) {
                LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
                entry.setId(new LogId(index, 3));
                entry.setData(ByteBuffer.wrap(data));
                logged.add(entry);
            }
        }
        assertThat(log.appendEntries(logged)).isEqualTo(LOGGED);
        log.shutdown();
        VoteStore votes = VoteStore.open(directory.resolve("raft/vote"), failure -> {});
        assertThat(votes.setTermAndVotedFor(3, PeerId.emptyPeer())).isTrue();
        votes.shutdown();
        try (FileReplica database = replica()) {
            database.apply(applied);
        }
    }

    private FileReplica replica() throws IOException {
        return new FileReplica(directory.resolve("db/entries"));
    }

    private RaftConfig config(Member self, List<Member> initial) {
        return RaftConfig.builder(directory.resolve("raft"), CLUSTER, self)
                .initialMembers(initial)
                .networked(true)
                .electionTimeout(Duration.ofSeconds(30))
                .build();
    }

    private static boolean granted(Member voter, long lastTerm, long lastIndex) throws Exception {
        AddressBook book = new AddressBook();
        book.put(voter.id(), voter.peerAddress());
        try (PeerTransport candidate =
                new PeerTransport(PeerTransportConfig.of(CLUSTER, 9, new PeerAddress("127.0.0.1", 0)), book)) {
            candidate.start();
            Polling.await("connected", () -> candidate.connect(voter.id()));
            RequestVoteRequest request = RequestVoteRequest.newBuilder()
                    .setGroupId("q" + Long.toHexString(CLUSTER))
                    .setServerId(MemberIds.text(9) + ":1")
                    .setPeerId(PeerIds.of(voter.id()).toString())
                    .setTerm(5)
                    .setLastLogTerm(lastTerm)
                    .setLastLogIndex(lastIndex)
                    .setPreVote(false)
                    .build();
            byte[] answer = candidate
                    .call(voter.id(), REQUEST_VOTE, request.toByteArray(), Duration.ofSeconds(30))
                    .get(60, TimeUnit.SECONDS);
            return RequestVoteResponse.parseFrom(Arrays.copyOfRange(answer, 1, answer.length))
                    .getGranted();
        }
    }
}
