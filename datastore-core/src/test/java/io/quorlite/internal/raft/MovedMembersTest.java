package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests changes of the members' peer addresses. */
@Full
@RealTime
@Timeout(180)
class MovedMembersTest {
    @TempDir
    Path directory;

    /** The log replays both sets of addresses at every start, and the second move returns to the older set. */
    @Test
    void newAddressesSurviveReplayAndReachTheLog() throws Exception {
        try (Trio trio = new Trio(directory, settings -> settings).startAll()) {
            List<Member> first = trio.members();
            for (Member member : first) {
                move(trio, member.id(), member.peerAddress());
            }
            trio.write(1, "kept");

            for (List<Member> moved :
                    List.of(List.of(Trio.newMember(1), Trio.newMember(2), Trio.newMember(3)), first)) {
                Map<Long, PeerAddress> addresses =
                        moved.stream().collect(Collectors.toMap(Member::id, Member::peerAddress));
                for (Member member : first) {
                    trio.stop((int) member.id());
                    new StoppedMember(raft(member), member, first).move(addresses);
                }
                for (Member member : moved) {
                    trio.start(member, first);
                }

                for (Member member : moved) {
                    Polling.await(
                            "published", () -> Files.notExists(raft(member).resolve("moves")));
                    assertThat(trio.raft((int) member.id()).members()).containsExactlyInAnyOrderElementsOf(moved);
                }
            }
            assertThat(trio.replica(3).applied()).anyMatch(text -> text.startsWith("kept"));
        }
    }

    @Test
    void lateAnnouncementDoesNotUndoAMove() throws Exception {
        try (Trio trio = new Trio(directory, settings -> settings).startAll()) {
            trio.write(1, "before");
            int follower = trio.follower();
            PeerAddress moved = Trio.newMember(follower).peerAddress();
            Member old = trio.members().get(follower - 1);
            trio.stop(follower);
            trio.start(
                    new Member(old.id(), old.name(), old.peerAddress(), false, List.of("http://127.0.0.1:1")),
                    trio.members());
            trio.write(follower, "restarted");
            move(trio, follower, moved);

            Polling.await("announced", trio.raft(follower)::announce);

            trio.write(follower, "after");
            Polling.await(
                    "applied", () -> trio.replica(follower).applied().toString().contains("after"));
            assertThat(trio.raft(follower).members())
                    .extracting(Member::peerAddress)
                    .contains(moved);
        }
    }

    private static void move(Trio trio, long memberId, PeerAddress address) throws Exception {
        trio.raft(trio.leader(1, 2, 3))
                .changeMember(new MemberChange.Move(memberId, address))
                .get(30, TimeUnit.SECONDS);
    }

    private Path raft(Member member) {
        return directory.resolve("raft" + member.id());
    }
}
