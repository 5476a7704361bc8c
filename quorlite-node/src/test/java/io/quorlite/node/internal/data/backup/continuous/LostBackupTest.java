package io.quorlite.node.internal.data.backup.continuous;

import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.admin.status.MissingBackupWarnings;
import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.ClusterSchedule;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A target that lacks a backup, as an unmounted share does. */
@Timeout(180)
@RealTime
@Full
class LostBackupTest {
    @TempDir
    Path temp;

    private UploadingMembers uploads;
    private MemberStore store;

    @BeforeEach
    void open() throws IOException {
        uploads = new UploadingMembers(temp);
        store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("data")));
    }

    @AfterEach
    void close() {
        uploads.close();
        store.close();
    }

    private void startAndUpload() throws Exception {
        uploads.start("n1", store);
        put(store, "key", "at " + store.revision());
        uploads.awaitUploaded(store);
    }

    /** Replaces the target with an empty directory while the uploader is stopped, and returns the former content. */
    private Path unmount() throws IOException {
        uploads.stop("n1");
        Path share = Files.move(uploads.directory, temp.resolve("share-" + store.revision()));
        Files.createDirectory(uploads.directory);
        return share;
    }

    private String startAndAwaitLoss() throws Exception {
        uploads.start("n1", store);
        put(store, "after the loss", "1");
        String failure = uploads.awaitFailure(store);
        assertThat(failure).contains(uploads.directory + " is gone");
        assertThat(uploads.target("n1").uploads()).isZero();
        return failure;
    }

    @Test
    void writesNothingToAnEmptyMountPointAndContinuesAfterTheShareReturns() throws Exception {
        startAndUpload();
        Path share = unmount();

        startAndAwaitLoss();
        assertThatThrownBy(() -> uploads.drill("n1").run()).hasMessageContaining("is gone");
        assertThat(uploads.directory).isEmptyDirectory();

        Files.move(share, uploads.directory, StandardCopyOption.ATOMIC_MOVE);
        uploads.awaitUploaded(store);
        assertThat(uploads.chains().spans()).hasSize(1);
        assertThat(uploads.restore(RecoveryPoint.LATEST)).isEqualTo(ClientData.of(store));
    }

    @Test
    void baseBackupThatReachesOnlyTheMountPointBeginsNoBackupThere() throws Exception {
        uploads.start("n1", store, FaultyTarget.Fault.HANGING);
        Polling.await("the upload of a base backup", () -> uploads.target("n1").baseBegun);
        Files.move(uploads.directory, temp.resolve("share"));
        Files.createDirectory(uploads.directory);
        uploads.target("n1").set(FaultyTarget.Fault.NONE);

        put(store, "after the loss", "1");
        assertThat(uploads.awaitFailure(store)).contains(uploads.directory + " is gone");
        assertThat(uploads.directory.resolve("continuous.json")).doesNotExist();
    }

    @Test
    void operatorsDecisionStartsOneNewBackup() throws Exception {
        startAndUpload();
        unmount();
        uploads.continues = startAndAwaitLoss().replaceFirst(".*=", "");
        uploads.stop("n1");

        startAndUpload();
        assertThat(uploads.restore(RecoveryPoint.LATEST)).isEqualTo(ClientData.of(store));

        unmount();
        assertThat(startAndAwaitLoss()).doesNotContain(uploads.continues);
    }

    @Test
    void segmentThatWasUploadedDuringTheUnmountDoesNotPassForTheBackup() throws Exception {
        startAndUpload();
        put(store, "in a segment", "1");
        uploads.awaitUploaded(store);
        String segment = uploads.chains().segments().get(0).name();
        Path share = unmount();
        Files.createDirectory(uploads.directory.resolve(ChainLink.SEGMENTS));
        Files.copy(share.resolve(segment), uploads.directory.resolve(segment));

        startAndAwaitLoss();
    }

    @Test
    void stateOfRelease06RemembersTheUploadersTarget() throws Exception {
        startAndUpload();
        unmount();
        Bytes stored = store.system().get(UploadState.RECORD).orElseThrow().value();
        String older = new String(stored.unsafeArray(), StandardCharsets.UTF_8).replaceFirst(",\"location\".*", "}");
        assertThat(older).contains("runningMillis").doesNotContain("location");
        store.system()
                .commit(SystemTxn.put(UploadState.RECORD, Bytes.utf8(older)))
                .get();

        startAndAwaitLoss();
    }

    @Test
    void clusterThatWasRestoredFromAFileExpectsItsPredecessorsBackup() throws Exception {
        uploads.continues = new Predecessors("history", Map.of()).text();

        startAndAwaitLoss();
    }

    @Test
    void clusterThatWasRestoredFromAFileMovesToAnotherTargetWithoutConfirmation() throws Exception {
        uploads.continues = new Predecessors("history", Map.of()).text();
        startAndAwaitLoss();
        uploads.stop("n1");

        Path other = Files.createDirectory(temp.resolve("other"));
        uploads.opener = () -> BackupTargets.open(other);
        uploads.start("n1", store);

        await("a backup in the other target", () -> {
            UploadState state = UploadState.of(store.system().get(UploadState.RECORD));
            return state != null && state.base() != null;
        });
        assertThat(other).isNotEmptyDirectory();
    }

    private List<String> warnings(List<String> databases) {
        Configuration ofEtcdCommand =
                Configuration.load(Map.of(SettingKey.BACKUP_SCHEDULE, "cluster"), Map.of(), temp.resolve("none.yaml"));
        return MissingBackupWarnings.of(
                        store.system(),
                        databases,
                        BackupSettings.of(ofEtcdCommand, temp),
                        Instant.ofEpochMilli(uploads.now()))
                .stream()
                .map(Warning::code)
                .toList();
    }

    @Test
    void firstStartWithoutABackupIsReportedForADay() throws Exception {
        uploads.firstStart = true;
        startAndUpload();
        uploads.stop("n1");
        uploads.firstStart = false;
        startAndUpload();
        assertThat(warnings(List.of())).containsExactly("W-STARTED-EMPTY");

        var unused = uploads.advance(Duration.ofDays(1));
        assertThat(warnings(List.of())).isEmpty();
    }

    @Test
    void sqlDatabaseIsReportedUntilTheClusterHasAContinuousBackup() throws Exception {
        assertThat(warnings(List.of())).isEmpty();
        assertThat(warnings(List.of("shop"))).containsExactly("W-SQL-NO-BACKUP");

        startAndUpload();
        assertThat(warnings(List.of("shop"))).isEmpty();
    }

    @Test
    void sqlDatabaseIsNotReportedAfterTheOperatorHasSetTheSchedule() throws Exception {
        store.checkLinearizable().get();
        store.system()
                .commit(SystemTxn.put(ClusterSchedule.RECORD, new ClusterSchedule(false, 60_000, 1).encode()))
                .get();

        assertThat(warnings(List.of("shop"))).isEmpty();
    }
}
