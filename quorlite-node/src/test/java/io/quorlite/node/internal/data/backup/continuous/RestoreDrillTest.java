package io.quorlite.node.internal.data.backup.continuous;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@RealTime
@Full
class RestoreDrillTest {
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

    private void start() throws Exception {
        uploads.start("n1", store);
        uploads.awaitUploaded(store);
        write("first");
    }

    private void write(String key) throws Exception {
        put(store, key, "1");
        uploads.awaitUploaded(store);
    }

    @Test
    void passesIfBaseBackupFinishesBeforeTheSegmentThatReachesIt() throws Exception {
        start();
        get(store.system().commit(SystemTxn.put("not-uploaded", Bytes.utf8(""))));
        // the drill does not read a base backup that is newer than the state that it proves
        ChainLink base = uploads.chains().bases().get(0);
        ChainLink newer = new ChainLink(0, 1_000_000, base.millis(), store.revision());
        Files.copy(uploads.directory.resolve(base.name()), uploads.directory.resolve(newer.name()));

        assertThat(uploads.drill("n1").run().revision()).isEqualTo(store.revision());
    }

    @Test
    void newTimelineForgetsTheOldDrillAndIsDrilledAtOnce() throws Exception {
        uploads.drill = Duration.ofHours(1);
        start();
        await("the first drill", () -> drill().proven() != null);
        write("second");
        uploads.stop("n1");
        uploads.continues = Objects.requireNonNull(UploadState.of(store.system().get(UploadState.RECORD)))
                .history();
        uploads.start("n1", store);

        await(
                "a drill of timeline 2",
                () -> uploads.status(store).timeline() == 2 && drill().revision() == store.revision());
    }

    @Test
    void doesNotStartWithoutFreeDiskSpace() throws Exception {
        start();
        uploads.stop("n1");
        String state = new String(
                store.system().get(UploadState.RECORD).orElseThrow().value().unsafeArray(), StandardCharsets.UTF_8);
        String petabyte = state.replaceFirst("\"bytes\":\\d+", "\"bytes\":" + (1L << 50));
        get(store.system().commit(SystemTxn.put(UploadState.RECORD, Bytes.utf8(petabyte))));
        uploads.drill = Duration.ofHours(1);
        uploads.start("n1", store);
        write("second");
        write("third");

        assertThatThrownBy(() -> uploads.drill("n1").run())
                .hasMessageStartingWith("Cannot run a drill on n1: it needs")
                .hasMessageContaining("of free disk space");
        assertThat(store.system().get(DrillState.RECORD)).isEmpty();
    }

    @Test
    void scheduledDrillProvesTheBackupAndReportsCorruptBaseBackup() throws Exception {
        uploads.drill = Duration.ofHours(1);
        start();
        get(store.compact(store.revision(), true));
        write("second");
        await("the first drill", () -> drill().proven() != null);
        await("a drill of the newest revision", () -> {
            var unused = uploads.advance(Duration.ofMinutes(61));
            return drill().revision() == store.revision();
        });
        assertThat(drill().failure()).isNull();

        uploads.stop("n1");
        uploads.drill = null;
        uploads.start("n1", store);
        write("third");
        for (ChainLink link : uploads.chains().bases()) {
            Files.write(uploads.directory.resolve(link.name()), new byte[100]);
        }
        assertThatThrownBy(() -> uploads.drill("n1").run()).hasMessageContaining("is corrupt");
        assertThat(drill().failure()).contains("is corrupt");
        assertThat(uploads.staging("n1").resolve("restore-drill")).doesNotExist();
    }

    private ContinuousStatus.Drill drill() {
        return Objects.requireNonNullElse(
                uploads.status(store).drill(), new ContinuousStatus.Drill(0, null, 0, "", null));
    }
}
