package io.quorlite.agent.backup.continuous;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.agent.backup.format.Envelope;
import io.quorlite.agent.backup.targets.BackupTarget;
import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.internal.backup.changes.ChangeFeed;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores from a backup with a base backup at 14:00, and one change of keys and rows at each of 14:01, 14:02 and 14:03. */
@Timeout(180)
@RealTime
@Full
class RecoveryTest {
    @TempDir
    Path temp;

    private final List<Long> times = new ArrayList<>();
    private final List<ClientData> data = new ArrayList<>();
    private UploadingMembers uploads;

    @BeforeEach
    void record() throws Exception {
        uploads = new UploadingMembers(temp);
        try (Datastore store = open()) {
            get(store.databases().create("app"));
            ClientData.execute(store, "app", "CREATE TABLE t (id INTEGER PRIMARY KEY, v BLOB)");
            uploads.start("n1", store);
            uploads.awaitUploaded(store);
            times.add(uploads.advance(Duration.ZERO));
            data.add(ClientData.of(store));
            for (int minute = 1; minute <= 3; minute++) {
                change(store, Duration.ofMinutes(1));
            }
            uploads.stop("n1");
        }
    }

    private Datastore open() throws Exception {
        return Datastore.open(DatastoreConfig.inDirectory(temp.resolve("data")));
    }

    private void change(Datastore store, Duration after) throws Exception {
        times.add(uploads.advance(after));
        ClientData.execute(store, "app", "INSERT INTO t (v) VALUES (randomblob(100))");
        put(store, "key-" + times.size(), "1");
        uploads.awaitUploaded(store);
        data.add(ClientData.of(store));
    }

    /** Returns the file of the first segment that has a change of the given minute. */
    private Path segmentOf(int minute) throws Exception {
        Chains chains = uploads.chains();
        return uploads.directory.resolve(
                chains.segmentsAfter(chains.bases().get(0).lastIndex()).stream()
                        .filter(segment -> segment.millis() == times.get(minute))
                        .findFirst()
                        .orElseThrow()
                        .name());
    }

    private AgentException failureAt(RecoveryPoint point) {
        return catchThrowableOfType(AgentException.class, () -> uploads.restore(point));
    }

    @Test
    void restoresEveryChangeUpToTheTimeAndNoLaterOne() throws Exception {
        assertThat(uploads.restore(RecoveryPoint.atTime(times.get(1) - 1))).isEqualTo(data.get(0));
        assertThat(uploads.restore(RecoveryPoint.atTime(times.get(1)))).isEqualTo(data.get(1));
        assertThat(uploads.restore(RecoveryPoint.atTime(times.get(3) + 60_000))).isEqualTo(data.get(3));
        assertThat(uploads.restore(RecoveryPoint.atRevision(1))).isEqualTo(data.get(0));

        assertThat(failureAt(RecoveryPoint.atTime(times.get(0) - 1)))
                .hasMessageStartingWith("The continuous backup starts with revision 1 at 2027-01-05 14:00:00 UTC");
        assertThat(failureAt(RecoveryPoint.atRevision(5)))
                .hasMessageStartingWith("The continuous backup ends at revision 4");
    }

    @Test
    void namesAlteredTruncatedOrMissingSegmentAndLastReachablePoint() throws Exception {
        Path segment = segmentOf(2);
        byte[] intact = Files.readAllBytes(segment);
        byte[] altered = intact.clone();
        altered[altered.length / 2] ^= 1;
        for (byte[] content : List.of(
                altered, Arrays.copyOf(intact, intact.length - 1), new byte[0], Files.readAllBytes(segmentOf(3)))) {
            Files.write(segment, content);
            assertStopsAfterFirstMinute("The segment " + segment + " is corrupt: ");
        }
        Files.delete(segment);
        assertStopsAfterFirstMinute(
                "The segment " + segment.toString().replaceFirst("-\\d{18}-.*", "-*") + " is missing.");
        assertThat(uploads.restore(RecoveryPoint.atTime(times.get(1)))).isEqualTo(data.get(1));
    }

    @Test
    void rejectsSegmentOfAnotherHistoryWithSameClusterId() throws Exception {
        Path segment = segmentOf(2);
        ChainLink link = Objects.requireNonNull(
                ChainLink.parse(uploads.directory.relativize(segment).toString()));
        try (Datastore store = open();
                ChangeFeed feed = store.openChangeFeed(() -> times.get(2));
                OutputStream out =
                        Envelope.of(null).wrap(Files.newOutputStream(segment), ChainLink.context(link.firstIndex()))) {
            put(store, "later", "1");
            assertThat(feed.writeSegment("another history", link.firstIndex() - 1, out))
                    .isNotNull();
        }
        assertStopsAfterFirstMinute("The segment " + segment + " is corrupt: it belongs to another cluster");
    }

    private void assertStopsAfterFirstMinute(String problem) {
        AgentException failure = failureAt(RecoveryPoint.LATEST);
        assertThat(failure)
                .hasMessageStartingWith(problem)
                .hasMessageEndingWith("The last point that can be reached is revision 2 at 2027-01-05 14:01:00 UTC.");
        assertThat(failure.hint()).isEqualTo("To restore that point, use --to-time \"2027-01-05 14:01:00 UTC\".");
        assertThat(failure.exitCode()).isEqualTo(ExitCode.CORRUPTION);
    }

    @Test
    void detectsLossOfNewestSegment() throws Exception {
        String newest =
                Files.readString(uploads.directory.resolve(TargetMarker.HEAD)).strip();
        Files.delete(uploads.directory.resolve(newest));
        assertThat(failureAt(RecoveryPoint.LATEST))
                .hasMessageContaining("is missing. The last point that can be reached is revision 3");
    }

    @Test
    void needsNeitherMarkerNorHead() throws Exception {
        Files.delete(uploads.directory.resolve(TargetMarker.NAME));
        Files.writeString(uploads.directory.resolve(TargetMarker.HEAD), "garbage");
        try (BackupTarget target = uploads.open()) {
            assertThat(Recovery.isIn(target)).isTrue();
        }
        assertThat(uploads.restore(RecoveryPoint.LATEST)).isEqualTo(data.get(3));
    }

    @Test
    void fallsBackOnOlderBaseBackup() throws Exception {
        try (Datastore store = open()) {
            uploads.start("n1", store);
            change(store, Duration.ofDays(2));
            await("a base backup of that change, and the segments up to it", () -> {
                Chains chains = uploads.chains();
                ChainLink newest = chains.bases().get(chains.bases().size() - 1);
                return newest.millis() == times.get(4)
                        && chains.spans().get(0).last().lastIndex() >= newest.lastIndex();
            });
            uploads.stop("n1");
        }
        List<ChainLink> bases = uploads.chains().bases();
        Path oldest = uploads.directory.resolve(bases.get(0).name());
        for (ChainLink newer : bases.subList(1, bases.size())) {
            Files.copy(oldest, uploads.directory.resolve(newer.name()), StandardCopyOption.REPLACE_EXISTING);
        }
        assertThat(uploads.restore(RecoveryPoint.LATEST)).isEqualTo(data.get(4));
        assertThat(uploads.warnings)
                .isNotEmpty()
                .allMatch(text -> text.contains("is corrupt: its content does not match its name"));

        Files.write(oldest, Arrays.copyOf(Files.readAllBytes(oldest), 500));
        assertThatThrownBy(() -> uploads.restore(RecoveryPoint.LATEST))
                .hasMessageEndingWith("No older base backup can be used.");
    }
}
