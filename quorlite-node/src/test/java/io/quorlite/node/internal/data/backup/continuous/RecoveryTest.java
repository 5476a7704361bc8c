package io.quorlite.node.internal.data.backup.continuous;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.changes.ChangeFeed;
import io.quorlite.internal.backup.changes.ChangeStreams;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.node.internal.data.backup.format.Envelope;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restores from a backup with a base backup at 14:00, and one change of keys and rows at each of 14:01, 14:02 and
 * 14:03.
 */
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
        open().close();
        UploadLoopTest.copyTree(temp.resolve("data"), temp.resolve("image"));
        try (MemberStore store = open()) {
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

    private MemberStore open() throws Exception {
        return MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("data")));
    }

    private void change(MemberStore store, Duration after) throws Exception {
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
        try (MemberStore store = open();
                ChangeFeed feed = store.openChangeFeed(() -> times.get(2));
                OutputStream out =
                        Envelope.of(null).wrap(Files.newOutputStream(segment), ChainLink.context(link.firstIndex()))) {
            put(store, "later", "1");
            assertThat(feed.writeSegment("another history", link.firstIndex() - 1, null, Duration.ZERO, out))
                    .isNotNull();
        }
        assertStopsAfterFirstMinute("The segment " + segment + " is corrupt: it belongs to another cluster");
    }

    /** Release 0.3 could append to a timeline after a rollback. Its segments do not name their predecessor's hash. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesSegmentOfRolledBackClusterAndNamesLastGoodPoint(boolean chained) throws Exception {
        long index = uploads.chains().lastIndex();
        String history;
        try (BackupTarget target = uploads.open()) {
            history = Objects.requireNonNull(TargetMarker.read(new BackupTimeline(target, 1)))
                    .history();
        }
        long late = uploads.advance(Duration.ofMinutes(10));
        try (MemberStore other = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("image")));
                ChangeFeed feed = other.openChangeFeed(() -> late)) {
            while (feed.appliedIndex() < index + 5) {
                put(other, "of the other history", "1");
            }
            Path file = temp.resolve("segment");
            ChangeFeed.Written written;
            try (OutputStream out = Envelope.of(null).wrap(Files.newOutputStream(file), ChainLink.context(index + 1))) {
                written = Objects.requireNonNull(
                        feed.writeSegment(history, index, chained ? 42L : null, Duration.ZERO, out));
            }
            Files.move(
                    file,
                    uploads.directory.resolve(
                            new ChainLink(index + 1, written.lastIndex(), late, written.revision()).name()));
        }

        for (RecoveryPoint point : List.of(
                RecoveryPoint.LATEST, RecoveryPoint.atTime(times.get(3) + 1_000), RecoveryPoint.atRevision(5))) {
            AgentException failure = failureAt(point);
            assertThat(failure).hasMessageEndingWith("The last good point is revision 4 at 2027-01-05 14:03:00 UTC.");
            assertThat(failure.kind()).isEqualTo(ErrorKind.CORRUPTION);
        }
        assertThat(uploads.restore(RecoveryPoint.atTime(times.get(3)))).isEqualTo(data.get(3));
        uploads.pastMismatch = true;
        assertThat(uploads.restore(RecoveryPoint.LATEST).keys()).hasSize(4);
        assertThat(uploads.warnings).singleElement().asString().contains("may mix two histories");
    }

    /** An uploader of release 0.3 that was restarted during an outage gave its entries the time of the restart. */
    @Test
    void takesTheEarlierTimeIfTwoUploadersWroteTheSameEntries() throws Exception {
        long first = Objects.requireNonNull(ChainLink.parse(
                        uploads.directory.relativize(segmentOf(1)).toString()))
                .firstIndex();
        long late = uploads.advance(Duration.ofHours(1));
        List<ChainLink> segments = uploads.chains().segmentsAfter(first - 1);
        ChainLink last = segments.get(segments.size() - 1);
        try (BackupTarget target = uploads.open();
                ByteArrayOutputStream merged = new ByteArrayOutputStream()) {
            BackupTimeline timeline = new BackupTimeline(target, 1);
            ChangeStreams.merge(
                    segments.stream()
                            .<ChangeStreams.Segment>map(link -> () -> timeline.open(link, Envelope.of(null)))
                            .toList(),
                    first,
                    last.lastIndex(),
                    merged);
            String content = merged.toString(StandardCharsets.ISO_8859_1);
            for (long time : times) {
                content = content.replace(asBytes(time), asBytes(late));
            }
            Path file = uploads.directory.resolve(new ChainLink(first, last.lastIndex(), late, last.revision()).name());
            try (OutputStream out = Envelope.of(null).wrap(Files.newOutputStream(file), ChainLink.context(first))) {
                out.write(content.getBytes(StandardCharsets.ISO_8859_1));
            }
        }

        assertThat(uploads.restore(RecoveryPoint.atTime(times.get(2) + 1))).isEqualTo(data.get(2));
    }

    private static String asBytes(long number) {
        return new String(ByteBuffer.allocate(Long.BYTES).putLong(number).array(), StandardCharsets.ISO_8859_1);
    }

    @Test
    void asksForTimelineIfTrialRestoreRanBesideTheCluster() throws Exception {
        uploads.restore(RecoveryPoint.LATEST);
        uploads.continues = Objects.requireNonNull(uploads.result).history();
        long both = uploads.advance(Duration.ofMinutes(1));
        try (MemberStore trial = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("trial")));
                MemberStore store = open()) {
            uploads.start("trial", trial);
            uploads.awaitUploaded(trial);
            uploads.start("n1", store);
            change(store, Duration.ofMinutes(1));
            uploads.close();
        }

        assertThat(failureAt(RecoveryPoint.LATEST))
                .hasMessageStartingWith("The backup has two latest states: timeline 1 has a change at");
        assertThat(failureAt(RecoveryPoint.atTime(both))).hasMessageContaining("timeline");
        uploads.timeline = 1;
        assertThat(uploads.restore(RecoveryPoint.LATEST)).isEqualTo(data.get(4));
    }

    private void assertStopsAfterFirstMinute(String problem) {
        AgentException failure = failureAt(RecoveryPoint.LATEST);
        assertThat(failure)
                .hasMessageStartingWith(problem)
                .hasMessageEndingWith("The last point that can be reached is revision 2 at 2027-01-05 14:01:00 UTC.");
        assertThat(failure.hint()).hasToString("To restore that point, use --to-time \"2027-01-05 14:01:00 UTC\".");
        assertThat(failure.kind()).isEqualTo(ErrorKind.CORRUPTION);
    }

    @Test
    void detectsLossOfNewestSegment() throws Exception {
        List<ChainLink> segments = uploads.chains().segments();
        Files.delete(uploads.directory.resolve(segments.get(segments.size() - 1).name()));
        assertThat(failureAt(RecoveryPoint.LATEST))
                .hasMessageContaining("is missing. The last point that can be reached is revision 3");
        assertThat(uploads.caveats()).singleElement().asString().startsWith("Later segments are missing");
    }

    @Test
    void reportsSegmentThatEndsBeforeItsNameSays() throws Exception {
        List<ChainLink> segments = uploads.chains().segments();
        ChainLink last = segments.get(segments.size() - 1);
        ChainLink longer = new ChainLink(last.firstIndex(), last.lastIndex() + 5, last.millis(), last.revision());
        Files.move(uploads.directory.resolve(last.name()), uploads.directory.resolve(longer.name()));

        assertThat(failureAt(RecoveryPoint.LATEST))
                .hasMessageContaining("is missing. The last point that can be reached is revision 4");
    }

    @Test
    void needsNeitherMarkerNorHead() throws Exception {
        Files.delete(uploads.directory.resolve(TargetMarker.NAME));
        Files.writeString(uploads.directory.resolve("head"), "garbage");
        FileTrees.delete(uploads.directory.resolve(BackupTimeline.HEADS));
        try (BackupTarget target = uploads.open()) {
            assertThat(Recovery.isIn(target)).isTrue();
            assertThat(RestorableSpan.in(target)).singleElement().satisfies(span -> {
                assertThat(span.lastRevision()).isEqualTo(4);
                assertThat(span.clusterId()).hasSize(16);
            });
        }
        assertThat(uploads.restore(RecoveryPoint.LATEST)).isEqualTo(data.get(3));
    }

    @Test
    void fallsBackOnOlderBaseBackup() throws Exception {
        try (MemberStore store = open()) {
            uploads.start("n1", store);
            uploads.awaitMarked("n1");
            change(store, Duration.ofDays(2));
            await("another base backup, and the segments up to it", () -> {
                Chains chains = uploads.chains();
                ChainLink newest = chains.bases().get(chains.bases().size() - 1);
                return chains.bases().size() > 1 && chains.spans().get(0).last().lastIndex() >= newest.lastIndex();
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
