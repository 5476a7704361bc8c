package io.quorlite.agent.backup.continuous;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.backup.continuous.FaultyTarget.Fault;
import io.quorlite.agent.backup.targets.BackupTarget;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
    private Datastore store;

    @BeforeEach
    void open() throws IOException {
        uploads = new UploadingMembers(temp);
        store = openStore("data");
    }

    private Datastore openStore(String directory) throws IOException {
        return Datastore.open(DatastoreConfig.builder(temp.resolve(directory))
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
        long later = uploads.advance(Duration.ofMillis(1_500));
        await("a later base backup", () -> {
            write("second");
            return newestBase().millis() == later;
        });
        ChainLink kept = newestBase();
        assertThat(uploads.chains().bases()).hasSizeGreaterThan(1);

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
    void refusesTargetAfterDisksWereRolledBack() throws Exception {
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
        store = openStore("data");
        uploads.start("n1", store);
        assertThat(uploads.awaitFailure(store)).contains("its disks were rolled back");
        for (int i = 0; i < 200; i++) {
            put(store, "fork-" + i, "1");
        }
        uploads.stop("n1");
        uploads.start("n1", store);
        Thread.sleep(300); // three upload intervals
        assertThat(uploads.target("n1").uploads()).isZero();
        assertThat(uploads.restore(RecoveryPoint.LATEST)).isEqualTo(newest);
    }

    @Test
    void encryptsEveryObjectAndRefusesAnotherPassphrase() throws Exception {
        Path right = Files.writeString(temp.resolve("right"), "correct horse battery staple\n");
        uploads.passphraseFile = right;
        startAndUpload();
        await("the CA", () -> Files.exists(uploads.directory.resolve(TargetMarker.CA)));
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
            Datastore leader = cluster.member(cluster.leader());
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
            Datastore uploader = cluster.member(0);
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

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
