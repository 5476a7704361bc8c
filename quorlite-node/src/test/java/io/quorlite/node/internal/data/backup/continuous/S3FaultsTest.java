package io.quorlite.node.internal.data.backup.continuous;

import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.FaultyS3Server;
import io.quorlite.node.internal.data.backup.targets.FaultyS3Server.Fault;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Uploads, prunes and restores a continuous backup while the S3 server fails requests or archives objects. */
@Timeout(180)
@RealTime
@Full
class S3FaultsTest {
    private final Path temp;
    private final FaultyS3Server server;
    private final UploadingMembers uploads;
    private MemberStore store;
    private long revision;

    S3FaultsTest(@TempDir Path temp) throws IOException {
        this.temp = temp;
        server = new FaultyS3Server(temp);
        uploads = new UploadingMembers(temp);
        uploads.opener = server::open;
        store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("data")));
    }

    @AfterEach
    void stop() {
        uploads.close();
        store.close();
        server.close();
    }

    private void start() throws Exception {
        uploads.start("n1", store);
        uploads.awaitUploaded(store);
    }

    private void change() throws Exception {
        put(store, "key", "value");
        uploads.awaitUploaded(store);
        revision = store.revision();
    }

    /** Moves the clock until a base backup is due, and waits for the base backup. */
    private void nextBase() throws Exception {
        change();
        long before = uploads.recordedBaseIndex(store);
        uploads.advance(Duration.ofDays(2));
        await("a base backup", () -> uploads.recordedBaseIndex(store) > before);
    }

    private UploadState.Progress progress() {
        UploadState state = Objects.requireNonNull(UploadState.of(store.system().get(UploadState.RECORD)));
        return Objects.requireNonNull(state.progress());
    }

    /** Reads the target as a restore does, and returns the revision of the rebuilt backup. */
    private long restore(BackupTarget target, RecoveryPoint point) throws IOException {
        assertThat(Recovery.isIn(target)).isTrue();
        assertThat(RestorableSpan.in(target)).isNotEmpty();
        Recovery recovery = uploads.recovery(target);
        Recovery.Result result =
                recovery.rebuild(point, Files.createTempDirectory(temp, "out").resolve("backup.db"));
        assertThat(recovery.replacement(result).clusters())
                .containsValue(UploadLoop.hex(store.status().clusterId()));
        var unused = recovery.clusterCa();
        return result.backup().revision();
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void uploadsPrunesAndRestoresIfEveryRequestFailsOnce(Fault fault) throws Exception {
        server.inject(fault);
        uploads.retention = Duration.ofDays(1);
        start();
        String first = server.keys(ChainLink.BASES).get(0);
        nextBase();
        for (int i = 0; i < 4; i++) {
            change();
        }
        nextBase();
        await("the pruning", () -> !server.keys(ChainLink.BASES).contains(first));
        change();
        uploads.stop("n1");
        Instant intact = Instant.now();

        try (BackupTarget target = server.open()) {
            assertThat(restore(target, RecoveryPoint.LATEST)).isEqualTo(revision);
            target.delete(server.keys(""));
        }
        assertThat(server.keys("")).isEmpty();
        try (BackupTarget target = server.openAt(intact)) {
            assertThat(restore(target, RecoveryPoint.LATEST)).isEqualTo(revision);
        }
        assertThat(uploads.warnings).isEmpty();
        assertThat(server.faults()).isPositive();
    }

    @Test
    void restoreNamesAnArchivedObjectOnlyIfItNeedsThatObject() throws Exception {
        uploads.passphraseFile = Files.writeString(temp.resolve("passphrase"), "correct horse battery staple");
        start();
        nextBase();
        long early = revision;
        change();
        change();
        await("the CA", () -> !server.keys(BackupTimeline.CA).isEmpty());
        uploads.stop("n1");
        List<String> bases = server.keys(ChainLink.BASES);
        Chains chains = uploads.chains();
        List<String> needed = chains.segmentsAfter(chains.newestBaseIndex()).stream()
                .map(ChainLink::name)
                .toList();
        assertThat(needed).isNotEmpty();

        try (BackupTarget target = server.open()) {
            for (String key : server.keys("")) {
                server.archive(List.of(key));
                uploads.warnings.clear();
                if (needed.contains(key)) {
                    assertNames(key, target, RecoveryPoint.LATEST);
                    continue;
                }
                assertThat(restore(target, RecoveryPoint.LATEST)).as(key).isEqualTo(revision);
                if (key.equals(bases.get(1)) || key.equals(BackupTimeline.CA)) {
                    assertThat(uploads.warnings).singleElement().asString().contains(key, "RestoreObject");
                } else {
                    assertThat(uploads.warnings).as(key).isEmpty();
                }
            }
            server.archive(bases.subList(0, 1));
            assertNames(bases.get(0), target, RecoveryPoint.atRevision(early - 1));
            server.archive(server.keys(""));
            assertNames(bases.get(1), target, RecoveryPoint.LATEST);
        }
    }

    private void assertNames(String key, BackupTarget target, RecoveryPoint point) {
        AgentException failure = catchThrowableOfType(AgentException.class, () -> restore(target, point));
        assertThat(failure.text()).contains("s3://bucket/" + key, "RestoreObject");
        assertThat(failure.kind()).isEqualTo(ErrorKind.CONFLICT);
    }

    @Test
    void uploadsAndPruningContinueAfterTheOlderObjectsAreArchived() throws Exception {
        uploads.passphraseFile = Files.writeString(temp.resolve("passphrase"), "correct horse battery staple");
        start();
        for (int i = 0; i < 4; i++) {
            change();
        }
        await("the CA", () -> !server.keys(BackupTimeline.CA).isEmpty());
        List<String> old = new ArrayList<>(server.keys(""));
        List<String> segments = server.keys(ChainLink.SEGMENTS);
        server.archive(segments);
        nextBase();
        await("the pruning", () -> progress().knownUpkeep().mergedIndex() > 0);
        uploads.stop("n1");
        String targetId = progress().targetId();

        server.archive(old);
        start();
        change();
        await("a readable CA", () -> !server.keys(BackupTimeline.LATER_CAS).isEmpty());
        uploads.stop("n1");

        assertThat(progress().targetId()).isEqualTo(targetId);
        assertThat(server.keys(ChainLink.SEGMENTS)).containsAll(segments);
        try (BackupTarget target = server.open()) {
            assertThat(restore(target, RecoveryPoint.LATEST)).isEqualTo(revision);
        }
        assertThat(uploads.warnings).isEmpty();
    }

    /** An idle cluster takes no new base backup, so a lifecycle rule archives all of its objects together. */
    @Test
    void runningUploaderContinuesAfterAllObjectsAreArchived() throws Exception {
        start();
        String targetId = progress().targetId();

        server.archive(server.keys(""));
        nextBase();
        uploads.stop("n1");

        assertThat(progress().targetId()).isEqualTo(targetId);
        try (BackupTarget target = server.open()) {
            assertThat(restore(target, RecoveryPoint.LATEST)).isEqualTo(revision);
        }
    }

    @Test
    void uploaderResumesBesideALaterTimelineThatIsArchived() throws Exception {
        start();
        uploads.stop("n1");
        try (BackupTarget target = server.open()) {
            BackupTimeline trial = new BackupTimeline(target, 2);
            var marker = new TargetMarker(1, "c", "trial", "id", false, "");
            target.putIfAbsent(trial.key(TargetMarker.NAME), marker.encode());
            target.putIfAbsent(trial.key(new ChainLink(0, 1, 1, 1).name()), new byte[1]);
        }
        server.archive(server.keys("timelines/2/"));
        String targetId = progress().targetId();

        start();
        change();

        assertThat(progress().targetId()).isEqualTo(targetId);
    }

    @Test
    void uploaderKeepsAnArchivedMarkerIfNoObjectProvesItsOwner() throws Exception {
        start();
        uploads.stop("n1");
        server.archive(server.keys(""));

        uploads.start("n1", store);

        assertThat(uploads.awaitFailure(store)).contains("RestoreObject");
        try (BackupTarget target = server.open()) {
            assertThatThrownBy(() -> target.open(TargetMarker.NAME)).hasMessageContaining("archive");
        }
    }

    @Test
    void restoredClusterBeginsItsTimelineBesideAnArchivedOne() throws Exception {
        start();
        change();
        refound("second");
        server.archive(server.keys("").stream()
                .filter(key -> !key.startsWith("timelines/"))
                .toList());

        refound("third");

        try (BackupTarget target = server.open()) {
            assertThat(restore(target, RecoveryPoint.LATEST)).isEqualTo(revision);
        }
        assertThat(server.keys("timelines/3/" + ChainLink.BASES)).isNotEmpty();
    }

    private void refound(String directory) throws Exception {
        uploads.stop("n1");
        store.close();
        uploads.advance(Duration.ofMinutes(1));
        store = uploads.refound(temp.resolve(directory));
        start();
        change();
    }

    /** Release 0.5 recorded no coverage, so only the markers tell a rollback from a replacement. */
    @Test
    void timelineDoesNotReplaceAnOlderOneWhoseMarkerIsArchived() throws Exception {
        try (BackupTarget target = server.open()) {
            for (int number = 1; number <= 2; number++) {
                BackupTimeline timeline = new BackupTimeline(target, number);
                var marker = new TargetMarker(1, "c", "history-" + number, "id", false, "");
                target.putIfAbsent(timeline.key(TargetMarker.NAME), marker.encode());
                target.putIfAbsent(timeline.key(new ChainLink(0, 5, number, 10 - number).name()), new byte[1]);
            }
            server.archive(List.of(TargetMarker.NAME));

            List<Branch> all = Branch.allIn(target);

            assertThat(all.get(1).rivalry(all)).contains("timeline 1");
        }
    }
}
