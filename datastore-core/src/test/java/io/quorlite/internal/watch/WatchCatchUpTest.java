package io.quorlite.internal.watch;

import static io.quorlite.internal.watch.WatchScript.assertTranscript;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.KeyRange;
import io.quorlite.watch.WatchRequest;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/**
 * Transcript tests for watches that start at a past revision or fall behind. See {@link WatchScript} for the commands.
 */
class WatchCatchUpTest {
    private static final WatchLimits SMALL = new WatchLimits(3, 5, 2, 1 << 20, 512, 1);

    @Test
    void catchesUpFromPastRevisionAndBecomesLive() {
        assertTranscript("""
                put a 1
                put b 1
                put a 2
                watch a from=2
                > 0 created at 4
                put a 3
                run
                > 0 events at 5: put a 1 @2; put a 2 @4; put a 3 @5
                put a 4
                > 0 events at 6: put a 4 @6
                """);
    }

    @Test
    void catchesUpInBatchesThatNeverSplitARevision() {
        assertTranscript("""
                put a 1; put b 1; put c 1
                put a 2; put b 2
                put a 3
                watch a.. from=2
                > 0 created at 4
                read
                > 0 events at 4: put a 1 @2; put b 1 @2; put c 1 @2; put a 2 @3; put b 2 @3
                read
                > 0 events at 4: put a 3 @4
                put a 4
                > 0 events at 5: put a 4 @5
                """, SMALL);
    }

    @Test
    void endsBatchEarlyIfPreviousVersionsAreLarge() {
        assertTranscript("""
                put a 12345678901
                put b 12345678901
                del a
                del b
                put a 1
                watch a.. from=4 prev
                > 0 created at 6
                read
                > 0 events at 6: del a @4 was 12345678901
                read
                > 0 events at 6: del b @5 was 12345678901
                read
                > 0 events at 6: put a 1 @6 was nothing
                """, new WatchLimits(3, 5, 100, 10, 512, 1));
    }

    @Test
    void catchUpDoesNotSendUnpublishedRevisions() {
        assertTranscript("""
                put a 1
                watch a from=2
                > 0 created at 2
                commit put a 2
                run
                > 0 events at 2: put a 1 @2
                progress
                > all progress at 2
                publish
                > 0 events at 3: put a 2 @3
                """);
    }

    @Test
    void watchesWithDifferentStartRevisionsShareOneBatch() {
        assertTranscript("""
                put a 1
                put a 2
                put b 1
                watch a from=2
                > 0 created at 4
                watch a.. from=3
                > 1 created at 4
                other: watch b from=4
                other> 0 created at 4
                read
                > 0 events at 4: put a 1 @2; put a 2 @3
                > 1 events at 4: put a 2 @3; put b 1 @4
                other> 0 events at 4: put b 1 @4
                """);
    }

    @Test
    void endsAWatchWhoseStartIsCompacted() {
        assertTranscript("""
                put a 1
                put a 2
                put a 3
                compact 3
                watch a from=2
                > 0 created at 4
                > 0 compacted to 3
                cancel 0
                > 0 cancelled at 4
                cancel 0
                """);
    }

    @Test
    void deliversADeletionAtTheCompactedRevisionItself() {
        assertTranscript("""
                put a 1
                put b 1
                del a
                compact 4
                watch a.. from=4 prev
                > 0 created at 4
                run
                > 0 events at 4: del a @4 was nothing
                """);
    }

    @Test
    void endsWatchIfCompactionPassesItDuringCatchUp() {
        assertTranscript("""
                put a 1
                put a 2
                put a 3
                put a 4
                put a 5
                watch a from=2
                > 0 created at 6
                read
                > 0 events at 6: put a 1 @2; put a 2 @3
                compact 5
                read
                > 0 compacted to 5
                """, SMALL);
    }

    @Test
    void catchesUpAfterASnapshotWasInstalled() {
        assertTranscript("""
                watch a
                > 0 created at 1
                watch a from=4
                > 1 created at 1
                watch a from=9
                > 2 created at 1
                put a 1
                > 0 events at 2: put a 1 @2
                commit put a 2
                commit put a 3
                commit put a 4
                install
                progress
                run
                > 0 events at 5: put a 2 @3; put a 3 @4; put a 4 @5
                > 1 events at 5: put a 3 @4; put a 4 @5
                put a 5
                > 0 events at 6: put a 5 @6
                > 1 events at 6: put a 5 @6
                """);
    }

    @Test
    void endsWatchIfInstalledSnapshotHasCompactedItsEvents() {
        assertTranscript("""
                watch a
                > 0 created at 1
                put a 1
                > 0 events at 2: put a 1 @2
                commit put a 2
                commit put a 3
                compact 4
                install
                run
                > 0 compacted to 4
                """);
    }

    @Test
    void liveWatchSurvivesSnapshotThatHasAllItsEvents() {
        assertTranscript("""
                watch a
                > 0 created at 1
                put b 1
                put b 2
                commit put a 1
                compact 4
                install
                run
                > 0 events at 4: put a 1 @4
                """);
    }

    @Test
    void failsOnlyStreamsWhoseHistoryReadFails() {
        assertTranscript("""
                put a 1
                watch a from=2
                > 0 created at 2
                other: watch a
                other> 0 created at 2
                unreadable page is damaged
                run
                > failed: page is damaged
                put a 2
                other> 0 events at 3: put a 2 @3
                """);
    }

    @Test
    void failsStreamsIfExecutorRejectsCatchUp() {
        WatchHub hub = new WatchHub(
                new FakeStore(),
                task -> {
                    throw new RejectedExecutionException("shut down");
                },
                WatchLimits.DEFAULT,
                5);
        FakeSink sink = new FakeSink();

        hub.open(sink).create(WatchRequest.of(KeyRange.all(), 2));

        assertThat(sink.failure()).hasMessageContaining("no thread is available for lagging watches");
    }
}
