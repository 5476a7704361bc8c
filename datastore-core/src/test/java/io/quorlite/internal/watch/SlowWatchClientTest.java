package io.quorlite.internal.watch;

import static io.quorlite.internal.watch.WatchScript.assertTranscript;

import org.junit.jupiter.api.Test;

/**
 * Transcript tests for clients that consume events more slowly than they occur. See {@link WatchScript} for the
 * commands.
 */
class SlowWatchClientTest {
    private static final WatchLimits SMALL = new WatchLimits(3, 5, 2, 1 << 20, 512, 1);

    @Test
    void endsSlowWatchIfItsNextRevisionIsCompacted() {
        assertTranscript("""
                watch a
                > 0 created at 1
                block
                put a 1
                put a 2
                compact 3
                ready
                run
                > 0 compacted to 3
                watch a from=3
                > 1 created at 3
                run
                > 1 events at 3: put a 2 @3
                """);
    }

    @Test
    void slowClientCatchesUpWithoutLosingEvents() {
        assertTranscript("""
                watch a..
                > 0 created at 1
                other: watch a..
                other> 0 created at 1
                block
                put a 1
                other> 0 events at 2: put a 1 @2
                put a 2; put b 2
                other> 0 events at 3: put a 2 @3; put b 2 @3
                run
                ready
                run
                > 0 events at 3: put a 1 @2; put a 2 @3; put b 2 @3
                put a 3
                > 0 events at 4: put a 3 @4
                other> 0 events at 4: put a 3 @4
                """);
    }

    @Test
    void rereadsEventsThatSlowClientCouldNotAccept() {
        assertTranscript("""
                put a 1
                put b 1
                watch a from=2
                > 0 created at 3
                watch b from=2
                > 1 created at 3
                room 1
                run
                > 0 events at 3: put a 1 @2
                put a 2
                room 2
                run
                > 1 events at 4: put b 1 @3
                > 0 events at 4: put a 2 @4
                """);
    }

    @Test
    void watchStaysLiveOnBlockedStreamIfItMissesNoEvent() {
        assertTranscript("""
                watch a
                > 0 created at 1
                watch b
                > 1 created at 1
                block
                put a 1
                ready
                put b 1
                > 1 events at 3: put b 1 @3
                run
                > 0 events at 3: put a 1 @2
                """);
    }

    @Test
    void streamsCatchUpRoundRobin() {
        assertTranscript("""
                put a 1
                put a 2
                put a 3
                put a 4
                put a 5
                put a 6
                watch a from=2
                > 0 created at 7
                other: watch a from=6
                other> 0 created at 7
                read
                > 0 events at 7: put a 1 @2; put a 2 @3
                read
                other> 0 events at 7: put a 5 @6; put a 6 @7
                read
                > 0 events at 7: put a 3 @4; put a 4 @5
                """, SMALL);
    }

    @Test
    void watchesOfOneStreamCatchUpRoundRobin() {
        assertTranscript("""
                put a 1
                put a 2
                put a 3
                put a 4
                put a 5
                put a 6
                watch a from=2
                > 0 created at 7
                watch a from=6
                > 1 created at 7
                read
                > 0 events at 7: put a 1 @2; put a 2 @3
                read
                > 1 events at 7: put a 5 @6; put a 6 @7
                read
                > 0 events at 7: put a 3 @4; put a 4 @5
                """, SMALL);
    }

    @Test
    void reportsNoProgressWhileAWatchIsSlow() {
        assertTranscript("""
                watch a notify
                > 0 created at 1
                block
                put a 1
                progress
                tick
                ready
                progress
                tick
                run
                > 0 events at 2: put a 1 @2
                progress
                > all progress at 2
                """);
    }
}
