package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.membership.MembershipState;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that joining members do not dial removed members, whose addresses may have been reassigned. */
@Timeout(180)
@RealTime
class JoiningMemberConnectionsTest {
    private static final int FOURTH = 4;

    @TempDir
    Path directory;

    @Test
    @Full
    void joiningMemberDoesNotDialRemovedMembersDuringLogReplay() throws Exception {
        Set<Long> sought = ConcurrentHashMap.newKeySet();
        RaftEnvironment.Transports noting = (config, book, admission) -> new PeerTransport(config, book, admission) {
            @Override
            public void keepConnected(Collection<Long> memberIds) {
                sought.addAll(memberIds);
                super.keepConnected(memberIds);
            }
        };
        try (Trio trio = new Trio(directory, b -> b).startAll()) {
            int leader = trio.leader();
            int removed = leader % 3 + 1;
            int other = removed % 3 + 1;
            Polling.await(
                    "removed",
                    () -> trio.raft(leader)
                            .changeMember(new MemberChange.Remove(removed)) // rejected until the leader is ready
                            .handle((done, failure) -> failure == null)
                            .orTimeout(60, TimeUnit.SECONDS)
                            .join());
            trio.stop(removed);
            Member newcomer = Trio.newMember(FOURTH);
            trio.start(newcomer, List.of(), new RaftEnvironment(Disk.local(), noting, RaftEnvironment.REAL.timers()));
            registry(trio, leader).addJoiningMember(newcomer);
            Objects.requireNonNull(trio.raft(leader).transport()).connect(FOURTH);
            Polling.await("told", () -> registry(trio, FOURTH).isGone(removed));

            trio.raft(leader)
                    .changeMember(new MemberChange.AddLearner(newcomer))
                    .get(60, TimeUnit.SECONDS);

            Polling.await(
                    "the newest members", () -> trio.raft(FOURTH).members().size() == 3);
            assertThat(sought).contains((long) leader, (long) other).doesNotContain((long) removed);
        }
    }

    @Test
    void replayingOldEntriesDoesNotRestoreRemovedMembersAddress() throws Exception {
        Member one = member(1);
        Member two = member(2);
        Member three = member(3);
        MemberRegistry leaders =
                MemberRegistry.open(directory.resolve("one"), new AddressBook(), one, List.of(two, three));
        byte[] early = leaders.entryWith(two);
        leaders.applyEntry(leaders.entryOf(3, MembershipState.REMOVED));
        AddressBook book = new AddressBook();
        MemberRegistry newcomers = MemberRegistry.open(directory.resolve("four"), book, member(FOURTH), List.of());

        newcomers.announced(1, leaders.announcement(one));
        newcomers.applyEntry(early);

        assertThat(book.get(2)).isEqualTo(two.peerAddress());
        assertThat(book.get(3)).isNull();
        assertThat(newcomers.state(3)).as("as far as the log is known").isEqualTo(MembershipState.KNOWN);
    }

    private static Member member(int id) {
        return new Member(id, "n" + id, new PeerAddress("host-" + id, 2380), false);
    }

    private static MemberRegistry registry(Trio trio, int id) {
        return Objects.requireNonNull(trio.raft(id).member()).membership().registry();
    }
}
