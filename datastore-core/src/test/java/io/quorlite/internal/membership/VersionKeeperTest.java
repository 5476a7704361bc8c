package io.quorlite.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.VersionView;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.members.Release;
import io.quorlite.members.VersionSkewException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemTxn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests version handling on three members, some of which run an older release, in one thread with a fake clock. */
class VersionKeeperTest {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final MemoryGroup group = new MemoryGroup(LongStream.rangeClosed(1, 3)
            .mapToObj(id -> new Member(id, "n" + id, new PeerAddress("127.0.0.1", (int) id), false))
            .toList());
    private final MapRecords records = new MapRecords();
    private final TreeMap<Long, MemoryReplication> running = new TreeMap<>();
    private final TreeMap<Long, VersionKeeper> keepers = new TreeMap<>();
    private final Map<Long, CompletableFuture<Void>> probes = new HashMap<>();
    private final TreeMap<Long, VersionView> versions = new TreeMap<>();
    private final Set<Long> founding = new TreeSet<>();
    private long nowMillis;
    private long drawn;
    private boolean hasData = true;

    /** Starts a member that runs this release. */
    private VersionView start(long id) {
        return start(id, Release.FLOOR);
    }

    private VersionView start(long id, Release without) {
        MemoryReplication member = older(id);
        StoredVersion stored = new StoredVersion(records, without);
        VersionView version = stored.view();
        versions.put(id, version);
        keepers.put(
                id,
                new VersionKeeper(
                        member,
                        records,
                        stored,
                        () -> founding.contains(id),
                        () -> false,
                        hasData,
                        () -> founding.remove(id),
                        () -> probes.computeIfAbsent(id, unused -> CompletableFuture.completedFuture(null)),
                        () -> ++drawn,
                        () -> TimeUnit.MILLISECONDS.toNanos(nowMillis)));
        return version;
    }

    /** Starts a member that reports no version. */
    private MemoryReplication older(long id) {
        MemoryReplication before = running.remove(id);
        if (before != null) {
            before.close();
        }
        MemoryReplication member = group.member(id, Runnable::run);
        member.start(new IdleReplica());
        running.put(id, member);
        return member;
    }

    private void pass(Duration time) {
        for (long end = nowMillis + time.toMillis(); nowMillis < end; ) {
            nowMillis += VersionKeeper.TICK_MILLIS;
            keepers.values().forEach(VersionKeeper::tick);
            versions.values().forEach(VersionView::changed);
        }
    }

    private VersionKeeper keeper(long id) {
        VersionKeeper keeper = keepers.get(id);
        if (keeper == null) {
            throw new IllegalStateException("n" + id + " does not run");
        }
        return keeper;
    }

    @Test
    void newClusterGetsCurrentVersionOnceAQuorumReportsIt() {
        founding.addAll(List.of(1L, 2L));
        VersionView version = start(1);
        CompletableFuture<Boolean> reached = version.reaches(0, Release.THIS.minor());
        pass(Duration.ofSeconds(60));
        assertThat(version.isAtLeast(0, Release.THIS.minor()))
                .as("with one founder of three")
                .isFalse();

        start(2);
        pass(Duration.ofSeconds(2));

        assertThat(version.isAtLeast(0, Release.THIS.minor())).isTrue();
        assertThat(version.isAtLeast(0, 1)).isTrue();
        assertThat(version.isAtLeast(0, Release.THIS.minor() + 1)).isFalse();
        assertThat(version.isAtLeast(1, 0)).isFalse();
        assertThat(reached).isCompletedWithValue(true);
        assertThat(founding).isEmpty();
    }

    @Test
    void founderThatRespondsButNeverReportsDoesNotBlockTheVersion() {
        founding.addAll(List.of(1L, 2L));
        VersionView version = start(1);
        start(2);
        older(3);

        pass(Duration.ofSeconds(4));

        assertThat(founding).isEmpty();
        assertThat(version.current()).isEqualTo(Release.THIS);
    }

    @Test
    void newClusterWithMemberOfPreviousReleaseStartsAtThatRelease() {
        founding.addAll(List.of(1L, 2L));
        VersionView version = start(1);
        start(2);
        older(3);
        pass(Duration.ofSeconds(1));
        MemberRelease answer = new MemberRelease(Release.FLOOR, VersionPoll.currentNumber(records));
        records.commit(SystemTxn.put(MemberRelease.recordName(3), answer.encode()))
                .join();

        pass(PATIENCE);

        assertThat(version.current()).isEqualTo(Release.FLOOR);
        assertThat(founding).isEmpty();
    }

    /** The other members join before the version record exists, and one of them may already be the leader. */
    @Test
    void soleFounderRecordsItsVersionEvenAsFollower() {
        hasData = false;
        VersionView other = start(1);
        start(2);
        founding.add(3L);
        start(3, Release.THIS);

        pass(Duration.ofSeconds(1));

        assertThat(other.current()).isEqualTo(Release.THIS);
        assertThat(founding).isEmpty();
    }

    @Test
    void leaderRaisesAnOldVersionToTheFloorWithoutALostMember() {
        records.commit(SystemTxn.put("version/cluster", Bytes.utf8("0.3"))).join();
        assertThat(start(2).current()).isEqualTo(Release.FLOOR);
        assertThat(keeper(2).isBelowFloor())
                .as("while it replays the log from before its join")
                .isFalse();
        for (long id : List.of(1L, 2L)) {
            records.commit(SystemTxn.put(
                            MemberRelease.recordName(id), new MemberRelease(new Release(0, 3), 0).encode()))
                    .join();
        }
        VersionView version = start(1);
        assertThat(version.current()).isEqualTo(Release.FLOOR);
        assertThat(keeper(2).isBelowFloor()).isTrue();

        pass(Duration.ofSeconds(1));

        assertThat(VersionRecords.read(records)).contains(Release.FLOOR);
        assertThat(keeper(2).isBelowFloor()).isFalse();
    }

    @Test
    void joiningMemberProbesItsPeersAndNeverRaisesTheVersionBesideOlderOnes() {
        records.commit(SystemTxn.put("version/cluster", Bytes.utf8("0.5"))).join();
        hasData = false;
        probes.put(1L, CompletableFuture.failedFuture(new VersionSkewException("an older release runs on n3")));
        start(1);
        start(2);
        pass(Duration.ofSeconds(2));

        assertThat(probes).as("the follower has probed too").containsKey(2L);
        assertThat(VersionRecords.read(records)).contains(new Release(0, 5));
    }

    @Test
    void raisesVersionOnlyIfAllMembersCurrentlyRunThisRelease() {
        VersionView version = start(1);
        List<Release> heard = new ArrayList<>();
        version.listen(() -> heard.add(version.current()));
        start(2);
        start(3);
        pass(Duration.ofSeconds(1));
        assertThat(version.of(3)).contains(Release.THIS);
        keepers.remove(3L); // simulates a downgrade; the member's report remains

        CompletableFuture<Void> early = keeper(2).raise(PATIENCE);
        pass(PATIENCE.plusSeconds(1));

        assertThatThrownBy(early::join).hasMessageContaining("n3 has not confirmed running version " + Release.THIS);
        assertThat(version.current()).isEqualTo(Release.FLOOR);

        start(3);
        CompletableFuture<Void> raised = keeper(2).raise(PATIENCE);
        pass(Duration.ofSeconds(1));
        assertThat(raised).isCompleted();
        assertThat(heard).containsExactly(Release.THIS);
        assertThat(keeper(3).raise(PATIENCE)).as("again").isNotDone();
        pass(Duration.ofSeconds(1));
        assertThat(heard).hasSize(1);
    }

    @Test
    void concurrentRaisesBothSucceed() {
        start(1);
        start(2);
        start(3);

        List<CompletableFuture<Void>> all =
                List.of(keeper(1).raise(PATIENCE), keeper(2).raise(PATIENCE));
        pass(PATIENCE);

        assertThat(all).allMatch(CompletableFuture::isDone).noneMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void raiseFailsInTimeWithoutLeaderOrOnStop() {
        start(1);
        start(2);
        older(3);
        CompletableFuture<Void> leaderless = keeper(1).raise(PATIENCE);
        CompletableFuture<Void> closed = keeper(2).raise(PATIENCE);

        keeper(2).stop(new IllegalStateException("closed"));
        group.depose();
        pass(PATIENCE);

        assertThatThrownBy(leaderless::join).hasMessageContaining("no leader");
        assertThatThrownBy(closed::join).hasMessageContaining("closed");
    }

    @Test
    void reachesCompletesAsSoonAsRecordHasVersion() {
        VersionView version = start(1);
        records.commit(SystemTxn.put("version/cluster", Bytes.utf8(Release.THIS.toString())))
                .join();

        assertThat(version.reaches(Release.THIS.major(), Release.THIS.minor())).isCompletedWithValue(true);
    }

    @Test
    void cleansUpVersionReportOfRemovedMember() {
        start(1);
        pass(Duration.ofSeconds(1));

        assertThat(keeper(1).leftOf(Set.of(1L, 9L)))
                .containsExactly(new SystemTxn.Change("version/member/0000000000000001", null));
    }

    @Test
    void onlySameOrNextReleaseIsCompatibleWithCluster() throws Exception {
        Release release = new Release(1, 3);
        assertThat(release.obstacle(release)).isNull();
        assertThat(release.obstacle(new Release(1, 2))).isNull();
        assertThat(release.obstacle(new Release(1, 1)))
                .isEqualTo(
                        "version 1.3 does not work with a cluster of version 1.1: an upgrade cannot skip a minor version;"
                                + " upgrade to version 1.2 first");
        assertThat(release.obstacle(new Release(1, 4)))
                .isEqualTo("version 1.3 cannot read the data of a cluster of version 1.4; install version 1.4");

        Release next = new Release(Release.THIS.major(), Release.THIS.minor() + 1);
        records.commit(SystemTxn.put("version/cluster", Bytes.utf8(next.toString())))
                .join();
        assertThatThrownBy(() -> new VersionView(records, Release.FLOOR).require())
                .isInstanceOf(VersionSkewException.class);
    }

    @Test
    void currentReleaseMatchesPomVersion() throws Exception {
        String pom = Files.readString(Path.of(System.getProperty("basedir", "."), "pom.xml"));
        Matcher version = Pattern.compile("<version>([^<]+)</version>").matcher(pom);
        assertThat(version.find()).isTrue();

        assertThat(Release.of(version.group(1))).contains(Release.THIS);
        assertThat(Release.of("development")).isEmpty();
        assertThat(Release.of("10.12.3")).contains(new Release(10, 12));
    }
}
