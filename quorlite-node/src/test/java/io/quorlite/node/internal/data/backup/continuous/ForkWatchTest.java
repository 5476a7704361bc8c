package io.quorlite.node.internal.data.backup.continuous;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.testing.Directories;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two clusters in one target: the old one with timeline 1, and a restored one with timeline 2. */
@Timeout(180)
@RealTime
@Full
class ForkWatchTest {
    @TempDir
    Path temp;

    private UploadingMembers uploads;
    private MemberStore old;
    private MemberStore restored;

    @BeforeEach
    void restore() throws Exception {
        uploads = new UploadingMembers(temp);
        uploads.retention = Duration.ofHours(4);
        old = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("old")));
        uploads.start("old", old);
        uploads.awaitUploaded(old);
        uploads.stop("old");
        var unused = uploads.advance(Duration.ofMinutes(1));
        restored = uploads.refound(temp.resolve("restored"));
        uploads.start("restored", restored);
        uploads.awaitUploaded(restored);
        uploads.continues = "";
    }

    @AfterEach
    void close() {
        uploads.close();
        old.close();
        restored.close();
    }

    private void reviveOldCluster() throws IOException {
        uploads.start("old", old);
        await("the old cluster's warning", () -> uploads.status(old).fork() != null);
        uploads.stop("old");
    }

    /** Lets the restored cluster run until it has pruned its own first base backup. */
    private void outlastRetention() throws Exception {
        String earliest = uploads.status(restored).earliest();
        for (int i = 0; i < 3; i++) {
            long before = uploads.recordedBaseIndex(restored);
            var unused = uploads.advance(Duration.ofHours(5));
            LoopbackCluster.put(restored, "key", "" + i);
            await("a base backup", () -> uploads.recordedBaseIndex(restored) > before);
        }
        await(
                "the pruning",
                () -> !Objects.equals(earliest, uploads.status(restored).earliest()));
    }

    @Test
    void replacedTimelineIsDeletedAfterTheRetention() throws Exception {
        assertThat(uploads.chains().bases()).isNotEmpty();

        outlastRetention();

        assertThat(Directories.files(uploads.directory))
                .allMatch(file -> file.toString().contains("timelines/2/"));
        assertThat(uploads.drill("restored").run().timeline()).isEqualTo(2);
    }

    @Test
    void timelineThatOutlivedTheForkIsKeptUntilTheOperatorDecides() throws Exception {
        reviveOldCluster();
        outlastRetention();
        assertThat(uploads.chains().bases()).isNotEmpty();
        assertThatThrownBy(() -> uploads.drill("restored").run()).hasMessageContaining("timeline 1 was still running");

        uploads.stop("restored");
        uploads.continues = String.valueOf(uploads.status(restored).fork()).replaceFirst("(?s).*=", "");
        uploads.start("restored", restored);

        await("a new timeline", () -> uploads.status(restored).timeline() == 3);
        assertThat(uploads.drill("restored").run().timeline()).isEqualTo(3);
    }

    @Test
    void forcedRecoveryOfATrialDoesNotMakeItTheLatestState() throws Exception {
        reviveOldCluster();
        uploads.stop("restored");
        restored.close();
        QuorumLoss.forceNewGroup(temp.resolve("restored"), 42);
        restored = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("restored")));
        uploads.start("restored", restored);
        uploads.awaitUploaded(restored);

        assertThatThrownBy(() -> uploads.restore(RecoveryPoint.LATEST))
                .hasMessageContaining("timeline 1 was still running after timeline 3 began");
    }
}
