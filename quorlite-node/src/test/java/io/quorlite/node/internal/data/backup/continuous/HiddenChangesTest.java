package io.quorlite.node.internal.data.backup.continuous;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.node.internal.data.backup.format.Envelope;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.testing.Directories;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A target with changes that the newest cluster lacks. The directory {@code image} is a copy of {@code real}. */
@Timeout(180)
@RealTime
@Full
class HiddenChangesTest {
    @TempDir
    Path temp;

    private final Map<String, MemberStore> stores = new HashMap<>();
    private UploadingMembers uploads;

    @BeforeEach
    void takeImage() throws Exception {
        uploads = new UploadingMembers(temp);
        uploads.retention = Duration.ofHours(4);
        uploads.bootstrap = BootstrapChoice.EMPTY;
        MemberStore real = start("real");
        uploads.awaitUploaded(real);
        write(real, "night");
        stop("real");
        uploads.bootstrap = BootstrapChoice.DEFAULT;
        Directories.copy(temp.resolve("real"), temp.resolve("image"));
    }

    @AfterEach
    void close() {
        uploads.close();
        stores.values().forEach(MemberStore::close);
    }

    private MemberStore start(String name) throws IOException {
        MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve(name)));
        stores.put(name, store);
        uploads.start(name, store);
        return store;
    }

    private void stop(String name) {
        uploads.stop(name);
        Objects.requireNonNull(stores.remove(name)).close();
    }

    private void write(MemberStore store, String key) throws Exception {
        LoopbackCluster.put(store, key, "1");
        uploads.awaitUploaded(store);
    }

    private void writeOn(String name, String key) throws Exception {
        write(start(name), key);
        stop(name);
    }

    private MemberStore awaitTimeline(MemberStore store, int number) {
        await(
                "timeline " + number,
                () -> uploads.status(store).timeline() == number
                        && uploads.status(store).earliest() != null);
        return store;
    }

    private String awaitWarning(MemberStore store) {
        await("the warning", () -> uploads.status(store).fork() != null);
        return String.valueOf(uploads.status(store).fork());
    }

    private void assertRestoreRefuses(String reason) {
        assertThatThrownBy(() -> uploads.restore(RecoveryPoint.LATEST)).hasMessageContaining(reason);
    }

    private BootstrapChoice choice(String text) throws IOException {
        try (BackupTarget target = uploads.open()) {
            return new BootstrapChoice(target, text);
        }
    }

    private static String firstValueIn(String advice) {
        return advice.replaceFirst(".*?=(\\S+)\\.( .*|$)", "$1");
    }

    private void outlastRetention(MemberStore store) throws Exception {
        write(store, "the uploader runs");
        String earliest = uploads.status(store).earliest();
        for (int i = 0; i < 3; i++) {
            long before = uploads.recordedBaseIndex(store);
            var unused = uploads.advance(Duration.ofHours(5));
            LoopbackCluster.put(store, "key", "" + i);
            await("a base backup", () -> uploads.recordedBaseIndex(store) > before);
        }
        await(
                "the pruning",
                () -> !Objects.equals(earliest, uploads.status(store).earliest()));
    }

    @Test
    void pruningKeepsExpiredObjectsUntilTheirSegmentsAreComparedWithTheLog() throws Exception {
        MemberStore real = start("real");
        write(real, "day");
        long first = uploads.recordedBaseIndex(real);
        var unused = uploads.advance(Duration.ofHours(3));
        await("a base backup", () -> uploads.recordedBaseIndex(real) > first);
        long second = uploads.recordedBaseIndex(real);
        UploadState state = Objects.requireNonNull(UploadState.of(real.system().get(UploadState.RECORD)));
        UploadState.Progress expired = Objects.requireNonNull(state.progress())
                .withUpkeep(new Upkeep(1, second, List.of(new Upkeep.Age(second, Long.MIN_VALUE / 2)), null));
        Pruner pruner = new Pruner(uploads.context("real"));
        BackupTimeline timeline = new BackupTimeline(BackupTargets.open(uploads.directory), 1);

        var unusedEffect = pruner.prune(state, expired, second - 1);
        assertThat(timeline.bases()).hasSize(2);

        var unusedLaterEffect = pruner.prune(state, expired, second);
        assertThat(timeline.bases()).hasSize(1);
    }

    @Test
    void sqlWriteThatAnImageLacksIsKeptUntilTheOperatorDropsIt() throws Exception {
        MemberStore real = start("real");
        real.databases().create("app").get();
        ClientData.execute(real, "app", "CREATE TABLE t(id, v)");
        var proof = uploads.drill("real").run(); // waits for the upload
        stop("real");
        MemberStore image = awaitTimeline(start("image"), 2);
        assertThat(image.revision()).isEqualTo(proof.revision());
        String warning = awaitWarning(image);

        outlastRetention(image);
        assertThat(warning).contains("--timeline 1");
        assertRestoreRefuses("has changes that timeline 2 may lack");
        assertThatThrownBy(() -> uploads.drill("image").run()).hasMessageContaining("not proven");

        stop("image");
        uploads.continues = warning.replaceFirst("(?s).*=", "");
        outlastRetention(awaitTimeline(start("image"), 3));
        assertThat(uploads.chains().bases()).isEmpty();
        assertThat(uploads.drill("image").run().timeline()).isEqualTo(3);
    }

    @Test
    void rollbackUnderRelease05IsRecognizedByItsRevision() throws Exception {
        writeOn("real", "day");
        awaitTimeline(start("image"), 2);
        stop("image");
        FileTrees.delete(uploads.directory.resolve("timelines/2/" + BackupTimeline.COVERS));
        outlastRetention(start("image"));

        assertRestoreRefuses("has changes that timeline 2 may lack");
    }

    @Test
    void forcedRecoveryNeedsAnOperatorOnlyIfTheSurvivorLags() throws Exception {
        writeOn("real", "day");
        QuorumLoss.forceNewGroup(temp.resolve("real"), 42);
        awaitTimeline(start("real"), 2);
        assertThat(uploads.drill("real").run().timeline()).isEqualTo(2);
        stop("real");
        FileTrees.delete(uploads.directory.resolve("timelines"));

        QuorumLoss.forceNewGroup(temp.resolve("image"), 43);
        assertThat(awaitWarning(start("image"))).contains("--timeline 1");
    }

    @Test
    void restoreDoesNotCoverChangesThatWereUploadedAfterIt() throws Exception {
        uploads.refound(temp.resolve("restored")).close();
        String continues = uploads.continues;
        uploads.continues = "";
        writeOn("real", "during the restore");
        uploads.continues = continues;

        assertThat(awaitWarning(start("restored"))).contains("--timeline 1");
    }

    @Test
    void idleClusterNoticesThatACloneHasContinuedItsTimeline() throws Exception {
        MemberStore real = start("real");
        assertThat(uploads.drill("real").run().timeline()).isEqualTo(1);
        writeOn("image", "junk");

        assertThatThrownBy(() -> uploads.drill("real").run()).hasMessageContaining("not proven");
        var unused = uploads.advance(Duration.ofMinutes(1));
        awaitWarning(awaitTimeline(real, 2));
        assertRestoreRefuses("has changes that timeline 2 may lack");
    }

    @Test
    void cloneWritesTheHeadThatItsIdleOriginalProbes() throws Exception {
        long uploaded = uploads.chains().lastIndex();
        BackupTimeline timeline = new BackupTimeline(BackupTargets.open(uploads.directory), 1);
        assertThat(timeline.hasHead(uploaded + 1)).isFalse();

        writeOn("image", "junk");

        assertThat(timeline.hasHead(uploaded + 1)).isTrue();
    }

    @Test
    void segmentsOfTwoClustersAtOneIndexAreNoticedByARestoreAndAfterARestart() throws Exception {
        Path segments = uploads.directory.resolve(ChainLink.SEGMENTS);
        List<ChainLink> common = uploads.chains().segments();
        writeOn("image", "junk");
        List<ChainLink> ofClone = uploads.chains().without(common).segments();
        Files.createDirectory(temp.resolve(segments.getFileName()));
        for (ChainLink link : ofClone) {
            Files.move(uploads.directory.resolve(link.name()), temp.resolve(link.name()));
        }
        var unused = uploads.advance(Duration.ofSeconds(1));
        writeOn("real", "day");
        writeOn("real", "evening");
        for (ChainLink link : ofClone) {
            Files.move(temp.resolve(link.name()), uploads.directory.resolve(link.name()));
        }

        assertRestoreRefuses("two clusters have written to timeline 1");
        assertThat(awaitWarning(start("real"))).contains("this cluster has timeline 2");
    }

    @Test
    void segmentOfACloneIsNoticedBehindANewerBaseBackupOfTheOriginal() throws Exception {
        List<ChainLink> common = uploads.chains().segments();
        writeOn("image", "junk");
        List<ChainLink> ofClone = uploads.chains().without(common).segments();
        Files.createDirectory(temp.resolve(ChainLink.SEGMENTS));
        for (ChainLink link : ofClone) {
            Files.move(uploads.directory.resolve(link.name()), temp.resolve(link.name()));
        }
        var unused = uploads.advance(Duration.ofSeconds(1));
        MemberStore real = start("real");
        for (int i = 0; i < 10; i++) {
            write(real, "day" + i);
        }
        long first = uploads.recordedBaseIndex(real);
        unused = uploads.advance(Duration.ofHours(3));
        await("a base backup", () -> uploads.recordedBaseIndex(real) > first);
        for (ChainLink link : ofClone) {
            Files.move(temp.resolve(link.name()), uploads.directory.resolve(link.name()));
        }
        BackupContext context = uploads.context("real");
        UploadState state = Objects.requireNonNull(UploadState.of(real.system().get(UploadState.RECORD)));

        var outcome = new TimelineComparison(context).ofEnd(context.claim().require(state), state, ofClone);

        assertThat(outcome.proven()).isTrue();
        assertThat(Branch.allIn(BackupTargets.open(uploads.directory)).get(0).conflict(Envelope.of(null)))
                .contains("two clusters have written to timeline 1");
    }

    @Test
    void bootstrapChoiceAppliesOnce() throws Exception {
        assertThat(choice("empty").startsEmpty()).isFalse();
        String empty = firstValueIn(BootstrapChoice.emptyAdvice(choice("empty")));
        assertThat(choice(empty).startsEmpty()).isTrue();
        assertThat(choice("1").options().timeline()).isEqualTo(1);
        String exact = firstValueIn(choice("restore").timelineAdvice());
        assertThat(choice(exact).options().timeline()).isEqualTo(1);

        uploads.bootstrap = "1";
        uploads.refound(temp.resolve("restored")).close();
        awaitTimeline(start("restored"), 2);
        for (String forgotten : List.of("1", exact, empty)) {
            assertThat(choice(forgotten).startsEmpty()).isFalse();
            assertThat(choice(forgotten).options().timeline()).isZero();
        }

        stop("restored");
        // release 0.5 did not record the setting
        FileTrees.delete(uploads.directory.resolve("timelines/2/" + BackupTimeline.BOOTSTRAPS));
        assertThatThrownBy(() -> choice("1").options()).hasMessageContaining("may be left from an earlier recovery");
        assertThat(choice("1").timelineAdvice()).contains("=t1-", "=t2-");
    }
}
