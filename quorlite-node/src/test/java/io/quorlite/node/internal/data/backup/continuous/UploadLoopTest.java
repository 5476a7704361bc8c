package io.quorlite.node.internal.data.backup.continuous;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.RestoreOptions;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.backup.changes.ChangeFeed;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.data.backup.continuous.FaultyTarget.Fault;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@RealTime
@Full
class UploadLoopTest {
    @TempDir
    Path temp;

    private UploadingMembers uploads;
    private MemberStore store;

    @BeforeEach
    void open() throws IOException {
        uploads = new UploadingMembers(temp);
        store = openStore("data");
    }

    private MemberStore openStore(String directory) throws IOException {
        return MemberStore.open(DatastoreConfig.builder(temp.resolve(directory))
                .snapshotEntries(10)
                .logTailEntries(10)
                .build());
    }

    @AfterEach
    void close() {
        uploads.close();
        store.close();
    }

    private void startAndUpload() throws Exception {
        uploads.start("n1", store);
        uploads.awaitUploaded(store);
        write("first");
    }

    private void write(String key) throws Exception {
        put(store, key, "a secret value");
        uploads.awaitUploaded(store);
    }

    private ChainLink newestBase() throws IOException {
        List<ChainLink> bases = uploads.chains().bases();
        return bases.get(bases.size() - 1);
    }

    private void assertLatestIsCurrent() throws Exception {
        assertThat(uploads.restore(RecoveryPoint.LATEST)).isEqualTo(ClientData.of(store));
    }

    @Test
    void uploadsNothingWhileOnlyClusterMetadataChanges() throws Exception {
        startAndUpload();
        int before = uploads.target("n1").uploads();
        for (int i = 0; i < 20; i++) {
            get(store.system().commit(SystemTxn.put("upkeep", Bytes.utf8("" + i))));
            Thread.sleep(25); // five upload intervals in all
        }
        assertThat(uploads.target("n1").uploads()).isEqualTo(before);

        get(store.databases().create("app"));
        await("an upload of the new database", () -> uploads.target("n1").uploads() > before);
    }

    @Test
    void idleClusterStopsTakingBaseBackups() throws Exception {
        startAndUpload();
        for (int day = 0; day < 6; day++) {
            // Each jump of the clock makes the uploader list the timeline, after the loop has started the due uploads.
            for (int jump = 0; jump < 4; jump++) {
                int before = uploads.target("n1").listings();
                var unused = uploads.advance(Duration.ofHours(12));
                await("a check of the timeline", () -> uploads.target("n1").listings() > before);
            }
        }

        assertThat(uploads.chains().bases()).hasSizeLessThan(4);
    }

    @Test
    void segmentThatEndsWithAnOnlineRestoreHasTheRestoredRevision() throws Exception {
        Path file = temp.resolve("backup.db");
        startAndUpload();
        try (BackupTarget target = uploads.open()) {
            var unused = uploads.recovery(target).rebuild(RecoveryPoint.LATEST, file);
        }
        uploads.stop("n1");
        try (ChangeFeed feed = store.openChangeFeed(uploads::now, uploads::now)) {
            var restore = new FutureTask<>(
                    () -> store.restoreCluster(file, new RestoreOptions(false, false, 0, false), sent -> {}));
            new Thread(restore).start();
            long before = feed.appliedIndex();
            while (!restore.isDone()) {
                var unused = feed.appliedIndex();
            }
            assertThat(Objects.requireNonNull(
                                    feed.writeSegment("", before, null, Duration.ZERO, OutputStream.nullOutputStream()))
                            .revision())
                    .isEqualTo(restore.get());
        }
    }

    @Test
    void concurrentUploadersRecordTheNewestBaseBackup() throws Exception {
        startAndUpload();
        BackupContext context = uploads.context("n1");
        TimelineClaim.Own own = context.claim()
                .require(Objects.requireNonNull(UploadState.of(store.system().get(UploadState.RECORD))));
        TimelineComparison comparison = new TimelineComparison(context);
        for (long index = 1_000; index < 1_100; index += 2) {
            long older = index;
            FutureTask<Void> other = new FutureTask<>(() -> {
                comparison.announceBase(own, older);
                return null;
            });
            new Thread(other).start();
            comparison.announceBase(own, older + 1);
            other.get();

            assertThat(comparison.announcedIndex(own)).isEqualTo(older + 1);
        }
    }

    @Test
    void stoppingNodeUploadsItsLastChanges() throws Exception {
        startAndUpload();
        put(store, "last", "1");
        uploads.stop("n1");
        assertLatestIsCurrent();
    }

    @Test
    void hangingTargetDelaysNoWriteAndCausesNoGap() throws Exception {
        startAndUpload();
        uploads.target("n1").set(Fault.HANGING);
        for (int i = 0; i < 100; i++) {
            put(store, "key-" + i, "1");
        }
        var unused = uploads.advance(Duration.ofMinutes(2));
        await("overdue changes in the status", () -> uploads.status(store).pendingSeconds() == 120);
        try (Stream<Path> files = Files.list(uploads.staging("n1"))) {
            assertThat(files).hasSizeLessThanOrEqualTo(1);
        }

        uploads.target("n1").set(Fault.NONE);
        uploads.awaitUploaded(store);
        await("no overdue changes", () -> uploads.status(store).pendingSeconds() == 0);
        assertThat(uploads.chains().bases()).hasSize(1);
        assertLatestIsCurrent();
    }

    @Test
    void retainsLogWhileTargetIsDown() throws Exception {
        startAndUpload();
        uploads.target("n1").set(Fault.DOWN);
        put(store, "unsent", "1");
        assertThat(uploads.awaitFailure(store)).isEqualTo("the target is down");
        for (int i = 0; i < 60; i++) {
            put(store, "key-" + i, "1");
            Thread.sleep(40); // the log is compacted at most once a second
        }
        uploads.target("n1").set(Fault.NONE);
        uploads.awaitUploaded(store);
        assertThat(uploads.chains().bases()).hasSize(1);
        assertThat(uploads.staging("n1")).isEmptyDirectory();
        assertLatestIsCurrent();
    }

    @Test
    void continuesWithNewBaseBackupAfterLogWasCompacted() throws Exception {
        startAndUpload();
        uploads.target("n1").set(Fault.DOWN);
        long inGap = uploads.advance(Duration.ofMinutes(1));
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 15; i++) {
                put(store, "key-" + i, "1");
            }
            get(store.compactLog()); // as on a full disk
        }
        var unused = uploads.advance(Duration.ofMinutes(1));
        put(store, "after the gap", "1");
        uploads.target("n1").set(Fault.NONE);
        uploads.awaitUploaded(store);

        assertThat(uploads.chains().spans()).hasSize(2);
        assertLatestIsCurrent();
        assertThatThrownBy(() -> uploads.restore(RecoveryPoint.atTime(inGap)))
                .hasMessageContaining(
                        "is missing. The last point that can be reached is revision 2 at 2027-01-05 14:00:00 UTC");
    }

    @Test
    void deletesExpiredObjectsEvenWhileTargetIsFull() throws Exception {
        uploads.retention = Duration.ofSeconds(2);
        startAndUpload();
        long before = uploads.recordedBaseIndex(store);
        var unused = uploads.advance(Duration.ofMillis(1_500));
        write("second");
        await("a later base backup", () -> uploads.recordedBaseIndex(store) > before);
        ChainLink kept = newestBase();
        assertThat(uploads.chains().bases()).hasSizeGreaterThan(1);
        // Pruning keeps the older base backup until the segments have reached the newer one.
        await(
                "a segment that reaches the base backup",
                () -> uploads.chains().segments().stream()
                        .anyMatch(segment -> segment.lastIndex() >= kept.lastIndex()));

        uploads.target("n1").set(Fault.FULL);
        put(store, "third", "1");
        assertThat(uploads.awaitFailure(store)).isEqualTo("the target is full");
        var unusedLater = uploads.advance(Duration.ofHours(1));
        await("the deletion", () -> uploads.chains().bases().size() == 1);
        assertThat(uploads.chains().bases()).containsExactly(kept);

        uploads.target("n1").set(Fault.NONE);
        uploads.awaitUploaded(store);
        assertLatestIsCurrent();
    }

    @Test
    void keepsUploadingWhileTargetRejectsDeletionsAndReportsOnlyExpiredObjects() throws Exception {
        uploads.start("n1", store, Fault.LOCKED);
        uploads.awaitUploaded(store);
        for (int i = 0; i < 6; i++) {
            write("key-" + i);
        }
        var unused = uploads.advance(Duration.ofDays(1));
        write("next day");
        await("a merged segment beside its parts", () -> {
            List<ChainLink> segments = uploads.chains().segments();
            return segments.stream().map(ChainLink::firstIndex).distinct().count() < segments.size();
        });
        write("after the merge"); // its record also has the base backup that preceded the merge
        assertLatestIsCurrent();

        ChainLink oldest = uploads.chains().bases().get(0);
        for (int i = 0; i < 3; i++) {
            long before = uploads.recordedBaseIndex(store);
            unused = uploads.advance(uploads.retention.plusDays(1));
            put(store, "after the retention", "" + i);
            // the uploader notes a base backup's age after the upload, so the clock must not move before that
            await("the record of a base backup", () -> uploads.recordedBaseIndex(store) > before);
        }
        assertThat(uploads.awaitFailure(store)).isEqualTo("the target forbids deleting objects");
        put(store, "during the failure", "1");
        await("the upload", () -> uploads.status(store).revision() == store.revision());
        assertLatestIsCurrent();

        uploads.target("n1").set(Fault.NONE);
        uploads.awaitUploaded(store);
        assertThat(uploads.chains().bases()).doesNotContain(oldest);
    }

    @Test
    void takesNewBaseBackupIfAnotherProgramDeletedObjects() throws Exception {
        uploads.retention = Duration.ofSeconds(2);
        startAndUpload();
        ChainLink base = uploads.chains().bases().get(0);
        Files.delete(uploads.directory.resolve(base.name()));
        await("a new base backup", () -> !uploads.chains().bases().isEmpty());
        assertLatestIsCurrent();
    }

    @Test
    void refusesTargetOfAnotherClusterWithSameClusterId() throws Exception {
        startAndUpload();
        ClientData first = ClientData.of(store);
        uploads.stop("n1");
        store.close();
        store = openStore("other");
        uploads.start("n1", store);
        put(store, "of the other cluster", "1");

        assertThat(uploads.awaitFailure(store))
                .contains("holds the continuous backup of", "to an empty directory or prefix");
        assertThat(uploads.target("n1").uploads()).isZero();
        assertThat(uploads.restore(RecoveryPoint.LATEST)).isEqualTo(first);
    }

    @Test
    void startsNewTimelineAfterDisksWereRolledBackEvenIfTheLogHasGrownPastTheOldHead() throws Exception {
        startAndUpload();
        uploads.stop("n1");
        store.close();
        copyTree(temp.resolve("data"), temp.resolve("image"));
        store = openStore("data");
        uploads.start("n1", store);
        for (int i = 0; i < 150; i++) {
            put(store, "lost-" + i, "1");
        }
        uploads.awaitUploaded(store);
        uploads.stop("n1");
        ClientData newest = ClientData.of(store);
        store.close();

        FileTrees.delete(temp.resolve("data"));
        copyTree(temp.resolve("image"), temp.resolve("data"));
        long beforeRollback = uploads.now();
        long between = uploads.advance(Duration.ofMinutes(1));
        store = openStore("data");
        for (int i = 0; i < 200; i++) {
            put(store, "fork-" + i, "1");
        }
        var unused = uploads.advance(Duration.ofMinutes(1));
        uploads.start("n1", store);
        await("the new timeline", () -> uploads.status(store).timeline() == 2);
        write("after");

        assertThatThrownBy(() -> uploads.restore(RecoveryPoint.LATEST))
                .hasMessageContaining("has changes that timeline 2 may lack");
        assertThat(uploads.restore(RecoveryPoint.atTime(beforeRollback))).isEqualTo(newest);
        assertThatThrownBy(() -> uploads.restore(RecoveryPoint.atTime(between)))
                .hasMessageContaining("timeline 1 ends at 2027-01-05 14:00:00 UTC");
        uploads.timeline = 2;
        assertLatestIsCurrent();
        uploads.timeline = 1;
        assertThat(uploads.restore(RecoveryPoint.LATEST)).isEqualTo(newest);
    }

    @Test
    void encryptsEveryObjectAndRefusesAnotherPassphrase() throws Exception {
        Path right = Files.writeString(temp.resolve("right"), "correct horse battery staple\n");
        uploads.passphraseFile = right;
        startAndUpload();
        await("the CA", () -> Files.exists(uploads.directory.resolve(BackupTimeline.CA)));
        uploads.stop("n1");
        try (BackupTarget target = uploads.open();
                Stream<Path> files = Files.walk(uploads.directory)) {
            assertThat(uploads.recovery(target).clusterCa()).isEqualTo(UploadingMembers.CA);
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .doesNotContain("secret", "cluster's CA");
            }
        }

        Path own = Files.writeString(temp.resolve("own"), "another long passphrase\n");
        uploads.passphraseFile = own;
        uploads.start("n1", store);
        put(store, "second", "1");
        assertThat(uploads.awaitFailure(store)).contains("is encrypted with another passphrase");
        assertThat(uploads.target("n1").uploads()).isZero();

        Files.writeString(own, Files.readString(right));
        uploads.awaitUploaded(store);
        assertLatestIsCurrent();
    }

    @Test
    void anotherMemberTakesOverIfOnlyTheUploaderCannotReachTheTarget() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(temp.resolve("cluster"), config -> {}).startAll()) {
            for (int member = 0; member < LoopbackCluster.SIZE; member++) {
                uploads.start("n" + member, cluster.member(member));
            }
            MemberStore leader = cluster.member(cluster.leader());
            uploads.awaitUploaded(leader);
            String first = uploads.status(leader).node();
            uploads.target(first).set(Fault.DOWN);
            put(leader, "a", "1");
            uploads.awaitUploaded(leader);

            assertThat(uploads.status(leader).node()).isNotEqualTo(first);
            assertThat(uploads.restore(RecoveryPoint.LATEST)).isEqualTo(ClientData.of(leader));
            uploads.close();
        }
    }

    @Test
    void standbyDerivesItsKeyBeforeTheTakeover() throws Exception {
        Path passphrase = Files.writeString(temp.resolve("passphrase"), "correct horse battery staple\n");
        uploads.passphraseFile = passphrase;
        try (LoopbackCluster cluster = new LoopbackCluster(temp.resolve("cluster"), config -> {}).startAll()) {
            MemberStore uploader = cluster.member(0);
            uploads.start("n0", uploader);
            uploads.awaitUploaded(uploader);
            uploads.start("n1", cluster.member(1));
            await("the standby's check of the target", () -> uploads.isPrepared("n1"));

            Files.delete(passphrase);
            uploads.kill("n0");
            put(uploader, "a", "1");
            uploads.awaitUploaded(uploader);
            assertThat(uploads.status(uploader).node()).isEqualTo("n1");
            uploads.close();
        }
    }

    @Test
    void clockThatJumpsAheadDeletesNothingAndSpoilsOnlyItsOwnTimes() throws Exception {
        uploads.retention = Duration.ofSeconds(8); // pruning runs every two seconds
        startAndUpload();
        ClientData first = ClientData.of(store);
        long start = uploads.now();
        List<ChainLink> bases = uploads.chains().bases();

        long during = uploads.advance(Duration.ofSeconds(1));
        uploads.stop("n1");
        uploads.clockError("n1").set(Duration.ofDays(30).toMillis());
        uploads.start("n1", store); // prunes at once
        write("with the wrong clock");
        uploads.stop("n1");
        uploads.clockError("n1").set(0);
        var unused = uploads.advance(Duration.ofSeconds(2));
        uploads.start("n1", store);
        write("corrected");
        ClientData corrected = ClientData.of(store);
        long afterwards = uploads.advance(Duration.ofMillis(200));
        unused = uploads.advance(Duration.ofMillis(200));
        write("later");

        assertThat(uploads.chains().bases()).containsAll(bases);
        assertThat(uploads.restore(RecoveryPoint.atTime(start))).isEqualTo(first);
        assertThat(uploads.restore(RecoveryPoint.atTime(afterwards))).isEqualTo(corrected);
        assertThatThrownBy(() -> uploads.restore(RecoveryPoint.atTime(during)))
                .hasMessageContaining("the cluster's clock jumped");
        assertThat(uploads.caveats()).anyMatch(text -> text.startsWith("The clock jumped"));
    }

    @Test
    void changesKeepTheirTimesAcrossOutageAndRestart() throws Exception {
        startAndUpload();
        uploads.target("n1").set(Fault.DOWN);
        var unused = uploads.advance(Duration.ofHours(1));
        put(store, "in the outage", "1");
        uploads.awaitMarked("n1");
        ClientData expected = ClientData.of(store);
        long wanted = uploads.advance(Duration.ofHours(1));
        unused = uploads.advance(Duration.ofHours(1));
        put(store, "later in the outage", "1");
        uploads.stop("n1");
        store.close();
        unused = uploads.advance(Duration.ofHours(3));
        store = openStore("data");
        uploads.start("n1", store);
        uploads.awaitUploaded(store);

        assertThat(uploads.restore(RecoveryPoint.atTime(wanted))).isEqualTo(expected);
        assertThat(Objects.requireNonNull(uploads.result).uncertainty()).isEqualTo(Duration.ofMillis(100));
    }

    @Test
    void refusesTimeAroundChangeThatTheLeaderCouldNotMark() throws Exception {
        startAndUpload();
        ClientData before = ClientData.of(store);
        long start = uploads.now();
        uploads.stop("n1");
        put(store, "just before a crash", "1");
        store.close();
        long inside = uploads.advance(Duration.ofMinutes(10));
        long end = uploads.advance(Duration.ofMinutes(10));
        store = openStore("data");
        uploads.start("n1", store);
        uploads.awaitUploaded(store);

        assertThatThrownBy(() -> uploads.restore(RecoveryPoint.atTime(inside)))
                .hasMessageContaining("was committed between 2027-01-05 14:00:00 UTC and 2027-01-05 14:20:00 UTC");
        assertThat(uploads.caveats())
                .singleElement()
                .asString()
                .startsWith("No time between 2027-01-05 14:00:00 UTC and 2027-01-05 14:20:00 UTC");
        assertThat(uploads.restore(RecoveryPoint.atTime(start))).isEqualTo(before);
        assertThat(uploads.restore(RecoveryPoint.atTime(end))).isEqualTo(ClientData.of(store));
    }

    @Test
    void mergesOldSegmentsAndListsOnlyFromTheChosenBaseBackup() throws Exception {
        startAndUpload();
        TreeMap<Long, ClientData> states = new TreeMap<>();
        for (int day = 0; day < 4; day++) {
            for (int i = 0; i < 7; i++) {
                long millis = uploads.advance(Duration.ofHours(i == 6 ? 24 : 1));
                write("key-" + day + "-" + i);
                states.put(millis, ClientData.of(store));
            }
            int days = day + 1;
            await("a base backup", () -> uploads.chains().bases().size() > days);
        }
        await("the merge", () -> uploads.chains().segments().size() < 14);

        for (long millis : List.copyOf(states.keySet()).subList(1, 4)) {
            assertThat(uploads.restore(RecoveryPoint.atTime(millis + 1))).isEqualTo(states.get(millis));
        }
        uploads.stop("n1");
        for (long index = 1; index < 3; index++) { // stands for a long history before the newest base backups
            for (int i = 0; i < 500; i++) {
                Files.createFile(uploads.directory.resolve(new ChainLink(index, index, i, 1).name()));
            }
        }
        try (FaultyTarget counting = new FaultyTarget(uploads.open())) {
            var unused = uploads.recovery(counting).rebuild(RecoveryPoint.LATEST, temp.resolve("latest.db"));
            assertThat(counting.listed()).isLessThan(100);
        }
    }

    @Test
    void writesDeletedMarkerAndCaAgainAndKeepsTheChain() throws Exception {
        uploads.passphraseFile = Files.writeString(temp.resolve("passphrase"), "correct horse battery staple\n");
        uploads.retention = Duration.ofSeconds(2);
        startAndUpload();
        await("the CA", () -> Files.exists(uploads.directory.resolve(BackupTimeline.CA)));

        Files.delete(uploads.directory.resolve(TargetMarker.NAME));
        Files.delete(uploads.directory.resolve(BackupTimeline.CA));
        write("second");
        await("the CA", () -> Files.exists(uploads.directory.resolve(BackupTimeline.CA)));
        assertThat(uploads.directory.resolve(TargetMarker.NAME)).exists();
        assertThat(uploads.chains().bases()).hasSize(1);
        assertLatestIsCurrent();

        uploads.ca = new byte[] {1, 2, 3};
        await("the rotated CA", () -> {
            try (BackupTarget target = uploads.open()) {
                return !new BackupTimeline(target, 1)
                        .names(BackupTimeline.LATER_CAS, 0)
                        .isEmpty();
            }
        });
        try (BackupTarget target = uploads.open()) {
            assertThat(uploads.recovery(target).clusterCa()).containsExactly(1, 2, 3);
        }
    }

    @Test
    void reportsChangedPassphraseFileAndKeepsUploadingWithTheOldPassphrase() throws Exception {
        Path file = Files.writeString(temp.resolve("passphrase"), "correct horse battery staple\n");
        uploads.passphraseFile = file;
        startAndUpload();

        Files.writeString(file, "a brand new passphrase\n");
        await(
                "the warning",
                () -> String.valueOf(uploads.status(store).nodeProblems()).contains("Keep the old passphrase"));
        write("second");
        assertThatThrownBy(() -> uploads.drill("n1").run()).isInstanceOf(WrongPassphraseException.class);

        Files.writeString(file, "correct horse battery staple\n");
        await("no warning", () -> List.of().equals(uploads.status(store).nodeProblems()));
        assertLatestIsCurrent();
    }

    @Test
    void reportsFollowerWhoseClockDiffersFromTheLeaders() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(temp.resolve("cluster"), config -> {}).startAll()) {
            MemberStore leader = cluster.member(cluster.leader());
            String follower = "n" + cluster.follower();
            uploads.clockError(follower).set(-Duration.ofMinutes(5).toMillis());
            for (int member = 0; member < LoopbackCluster.SIZE; member++) {
                uploads.start("n" + member, cluster.member(member));
            }

            await("the warning", () -> {
                put(leader, "a", "1");
                return !nodeProblems(leader).isEmpty();
            });
            assertThat(nodeProblems(leader)).singleElement().satisfies(problem -> {
                assertThat(problem.node()).isEqualTo(follower);
                assertThat(problem.problem()).startsWith("its clock is more than 30 s behind the leader's");
            });

            uploads.clockError(follower).set(0);
            await("no warning", () -> nodeProblems(leader).isEmpty());
            uploads.close();
        }
    }

    private List<ContinuousStatus.NodeProblem> nodeProblems(MemberStore member) {
        return Objects.requireNonNullElse(uploads.status(member).nodeProblems(), List.of());
    }

    static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
