package io.quorlite.internal.watch;

import static io.quorlite.internal.watch.WatchScript.assertTranscript;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.WatchStats;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.watch.WatchEvent;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Transcript tests for the basic behaviour of watches. See {@link WatchScript} for the commands. */
class WatchHubTest {
    private static final WatchLimits SMALL = new WatchLimits(3, 5, 2, 1 << 20, 512, 1);

    @Test
    void numbersWatchesFromZeroAndSkipsIdsInUse() {
        assertTranscript("""
                watch a
                > 0 created at 1
                watch a id=2
                > 2 created at 1
                watch a
                > 1 created at 1
                watch a
                > 3 created at 1
                cancel 0
                > 0 cancelled at 1
                watch a
                > 4 created at 1
                other: watch a
                other> 0 created at 1
                """);
    }

    @Test
    void rejectsNegativeRevisionEmptyRangeAndDuplicateId() {
        assertTranscript("""
                watch a from=-1
                > rejected NEGATIVE_REVISION at 1
                watch b..a
                > rejected EMPTY_RANGE at 1
                watch a..a
                > rejected EMPTY_RANGE at 1
                watch a id=7
                > 7 created at 1
                watch b id=7
                > rejected DUPLICATE_ID at 1
                """);
    }

    @Test
    void rejectsMoreWatchesThanTheLimitsAllow() {
        assertTranscript("""
                watch a
                > 0 created at 1
                watch a
                > 1 created at 1
                watch a
                > 2 created at 1
                watch a
                > rejected TOO_MANY_WATCHES at 1
                other: watch a
                other> 0 created at 1
                other: watch a
                other> 1 created at 1
                other: watch a
                other> rejected TOO_MANY_WATCHES at 1
                cancel 1
                > 1 cancelled at 1
                other: watch a
                other> 2 created at 1
                """, SMALL);
    }

    @Test
    void countsLongKeysAsFurtherWatches() {
        assertTranscript("""
                watch LONG
                > 0 created at 1
                watch LONG
                > rejected TOO_MANY_WATCHES at 1
                cancel 0
                > 0 cancelled at 1
                watch LONG
                > 1 created at 1
                """.replace("LONG", "k".repeat(1_024)), SMALL);
    }

    @Test
    void sendsOneMessageForEachRevisionWithItsEventsInOrder() {
        assertTranscript("""
                watch a*
                > 0 created at 1
                watch b
                > 1 created at 1
                put a2 x; put b y; put a1 z
                > 0 events at 2: put a2 x @2; put a1 z @2
                > 1 events at 2: put b y @2
                put c x
                del a2; del a1
                > 0 events at 4: del a2 @4; del a1 @4
                """);
    }

    @Test
    void matchesKeysRangesAndPrefixes() {
        assertTranscript("""
                watch b
                > 0 created at 1
                watch b..d
                > 1 created at 1
                watch c..
                > 2 created at 1
                watch b*
                > 3 created at 1
                put a 1
                put b 1
                > 0 events at 3: put b 1 @3
                > 3 events at 3: put b 1 @3
                > 1 events at 3: put b 1 @3
                put bb 1
                > 3 events at 4: put bb 1 @4
                > 1 events at 4: put bb 1 @4
                put c 1
                > 1 events at 5: put c 1 @5
                > 2 events at 5: put c 1 @5
                put d 1
                > 2 events at 6: put d 1 @6
                """);
    }

    @Test
    void filtersOutPutsAndDeletesOnRequest() {
        assertTranscript("""
                watch a noput
                > 0 created at 1
                watch a nodelete
                > 1 created at 1
                watch a noput nodelete
                > 2 created at 1
                put a 1
                > 1 events at 2: put a 1 @2
                del a
                > 0 events at 3: del a @3
                watch a from=2 noput
                > 3 created at 3
                run
                > 3 events at 3: del a @3
                """);
    }

    @Test
    void includesPreviousVersionOnlyIfRequested() {
        assertTranscript("""
                watch a prev
                > 0 created at 1
                watch a
                > 1 created at 1
                put a 1
                > 0 events at 2: put a 1 @2 was nothing
                > 1 events at 2: put a 1 @2
                put a 2
                > 0 events at 3: put a 2 @3 was 1
                > 1 events at 3: put a 2 @3
                del a
                > 0 events at 4: del a @4 was 2
                > 1 events at 4: del a @4
                watch a from=2 prev
                > 2 created at 4
                run
                > 2 events at 4: put a 1 @2 was nothing; put a 2 @3 was 1; del a @4 was 2
                """);
    }

    @Test
    void sendsNothingUntilFutureStartRevisionIsReached() {
        assertTranscript("""
                watch a from=4
                > 0 created at 1
                put a 1
                put a 2
                progress
                put a 3
                > 0 events at 4: put a 3 @4
                progress
                > all progress at 4
                """);
    }

    @Test
    void confirmsCancelAndIgnoresUnknownId() {
        assertTranscript("""
                put a 1
                watch a
                > 0 created at 2
                watch a from=2
                > 1 created at 2
                watch a from=9
                > 2 created at 2
                cancel 0
                > 0 cancelled at 2
                cancel 1
                > 1 cancelled at 2
                cancel 2
                > 2 cancelled at 2
                cancel 5
                put a 2
                run
                """);
    }

    @Test
    void sendsNothingAfterClose() {
        assertTranscript("""
                watch a
                > 0 created at 1
                watch a from=1
                > 1 created at 1
                close
                put a 1
                run
                watch a
                progress
                """);
    }

    @Test
    void reportsProgressOnRequestOnlyIfEveryWatchIsLive() {
        assertTranscript("""
                progress
                watch a
                > 0 created at 1
                progress
                > all progress at 1
                put a 1
                > 0 events at 2: put a 1 @2
                progress
                > all progress at 2
                watch a from=2
                > 1 created at 2
                progress
                run
                > 1 events at 2: put a 1 @2
                progress
                > all progress at 2
                watch a from=3
                > 2 created at 2
                progress
                put b 1
                progress
                > all progress at 3
                """);
    }

    @Test
    void sendsPeriodicProgressToIdleWatchesThatRequestedIt() {
        assertTranscript("""
                watch a notify
                > 0 created at 1
                watch b
                > 1 created at 1
                watch a from=4 notify
                > 2 created at 1
                tick
                > 0 progress at 1
                put a 1
                > 0 events at 2: put a 1 @2
                tick
                tick
                > 0 progress at 2
                put b 1
                > 1 events at 3: put b 1 @3
                tick
                > 0 progress at 3
                put b 2
                > 1 events at 4: put b 2 @4
                tick
                > 0 progress at 4
                > 2 progress at 4
                """);
    }

    @Test
    void hubFailureFailsOpenAndNewStreams() {
        assertTranscript("""
                watch a
                > 0 created at 1
                other: watch a
                other> 0 created at 1
                fail disk is gone
                > failed: disk is gone
                other> failed: disk is gone
                put a 1
                third: watch a
                third> failed: disk is gone
                """);
    }

    @Test
    void dropsOnlyStreamWhoseSinkThrows() {
        assertTranscript("""
                watch a
                > 0 created at 1
                watch a
                > 1 created at 1
                other: watch a
                other> 0 created at 1
                break
                put a 1
                > failed: broken
                other> 0 events at 2: put a 1 @2
                put a 2
                other> 0 events at 3: put a 2 @3
                """);
    }

    @Test
    void sharesEventAmongWatchesAndLoadsPreviousVersionOnce() {
        WatchHub hub = new WatchHub(new FakeStore(), task -> {}, WatchLimits.DEFAULT, 1);
        FakeSink sink = new FakeSink();
        WatchStream stream = hub.open(sink);
        Bytes key = Bytes.utf8("a");
        stream.create(WatchRequest.of(KeyRange.single(key), 0));
        stream.create(new WatchRequest(KeyRange.prefix(key), 0, 0, true, false, false, false));
        stream.create(new WatchRequest(KeyRange.all(), 0, 0, true, false, false, false));
        sink.take();
        KeyValue before = new KeyValue(key, Bytes.utf8("1"), 1, 1, 1, 0);
        List<Bytes> lookedUp = new ArrayList<>();

        KeyEvent event = new KeyEvent(new KeyValue(key, Bytes.utf8("2"), 1, 2, 2, 0), 0, null);
        hub.publish(2, List.of(event), (wanted, main) -> {
            lookedUp.add(wanted);
            return before;
        });

        List<WatchEvent> sent = sink.take().stream()
                .flatMap(message -> ((WatchMessage.Events) message).events().stream())
                .toList();
        assertThat(sent).hasSize(3).containsOnly(sent.get(0));
        assertThat(sent.get(0).event().prevKv()).isEqualTo(before);
        assertThat(lookedUp).containsExactly(key);
    }

    @Test
    void doesNotLoadPreviousVersionUnlessMatchingWatchWantsIt() {
        WatchHub hub = new WatchHub(new FakeStore(), task -> {}, WatchLimits.DEFAULT, 1);
        WatchStream stream = hub.open(new FakeSink());
        KeyRange all = KeyRange.all();
        stream.create(WatchRequest.of(all, 0));
        stream.create(new WatchRequest(all, 0, 0, true, true, false, false)); // filtered out
        stream.create(new WatchRequest(all, 9, 0, true, false, false, false)); // starts in the future
        stream.create(
                new WatchRequest(KeyRange.single(Bytes.utf8("b")), 0, 0, true, false, false, false)); // another key
        KeyEvent event = new KeyEvent(new KeyValue(Bytes.utf8("a"), Bytes.EMPTY, 1, 2, 2, 0), 0, null);

        hub.publish(2, List.of(event), (key, main) -> {
            throw new AssertionError("looked up " + key);
        });

        assertThat(hub.stats().eventsSent()).isEqualTo(1);
    }

    @Test
    void rejectsOutOfOrderRevisions() {
        WatchHub hub = new WatchHub(new FakeStore(), task -> {}, WatchLimits.DEFAULT, 5);
        KeyEvent eighth = new KeyEvent(KeyValue.tombstone(Bytes.utf8("a"), 8), 0, null);

        assertThatThrownBy(() -> hub.publish(7, List.of(), (key, main) -> null))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> hub.publish(5, List.of(), (key, main) -> null))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> hub.publish(6, List.of(eighth), (key, main) -> null))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> hub.reset(4)).isInstanceOf(IllegalStateException.class);
        hub.publish(6, List.of(), (key, main) -> null);
        hub.publish(7, List.of(), (key, main) -> null);
        hub.publish(8, List.of(eighth), (key, main) -> null);
        assertThat(hub.revision()).isEqualTo(8);
    }

    @Test
    void statsCountSlowWatchersEventsAndCatchUps() {
        FakeStore store = new FakeStore();
        List<Runnable> tasks = new ArrayList<>();
        WatchHub hub = new WatchHub(store, tasks::add, WatchLimits.DEFAULT, 1);
        FakeSink sink = new FakeSink();
        WatchStream stream = hub.open(sink);
        stream.create(WatchRequest.of(KeyRange.all(), 0));
        sink.setCapacity(0);
        store.commit(List.of(new FakeStore.Change(Bytes.utf8("a"), Bytes.EMPTY)));
        hub.publish(2, store.eventsOf(2), store);

        assertThat(hub.stats()).isEqualTo(new WatchStats(1, 1, 1, 0, 1, 0));

        sink.setCapacity(1);
        stream.sinkReady();
        tasks.remove(0).run();

        assertThat(hub.stats()).isEqualTo(new WatchStats(1, 1, 0, 1, 1, 1));
    }
}
