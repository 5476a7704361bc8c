package io.quorlite.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LimitedPreviousTest {
    private static final List<KeyEvent> DELETIONS = IntStream.range(0, 5)
            .mapToObj(i -> new KeyEvent(KeyValue.tombstone(Bytes.utf8("key" + i), 3), i, null))
            .toList();

    private final Queue<Runnable> rounds = new ArrayDeque<>();
    private final WatchHistory history = new WatchHistory() {
        @Override
        public WatchBatch read(long fromMain, long toMain, Predicate<Bytes> wanted, int revisionsMax, long bytesMax) {
            return new WatchBatch(DELETIONS, 3);
        }

        @Override
        public long compactRevision() {
            return -1;
        }

        @Override
        public KeyValue before(Bytes key, long mainRevision) {
            return new KeyValue(key, Bytes.wrap(new byte[1_000]), 2, 2, 1, 0);
        }
    };
    private WatchHub hub = new WatchHub(history, rounds::add, new WatchLimits(10, 10, 10, 1 << 20, 10, 1, 2_000), 2);

    private List<WatchMessage> watch(long start, boolean prevKv) {
        List<WatchMessage> messages = new ArrayList<>();
        WatchSink sink = new WatchSink() {
            @Override
            public boolean isReady() {
                return true;
            }

            @Override
            public void deliver(WatchMessage message) {
                messages.add(message);
            }

            @Override
            public void fail(Throwable cause) {
                throw new AssertionError(cause);
            }
        };
        hub.open(sink).create(new WatchRequest(KeyRange.all(), start, 1, prevKv, false, false, false));
        return messages;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void watchEndsAsCompactedIfPreviousVersionsExceedLimit(boolean live) {
        if (!live) {
            hub.publish(3, DELETIONS, history);
        }
        List<WatchMessage> withPrevious = watch(3, true);
        List<WatchMessage> withoutPrevious = watch(3, false);

        if (live) {
            hub.publish(3, DELETIONS, history);
        }
        while (!rounds.isEmpty()) {
            rounds.remove().run();
        }

        assertThat(withPrevious).hasSize(2).last().isEqualTo(new WatchMessage.Compacted(1, 4));
        assertThat(withoutPrevious)
                .last()
                .isInstanceOfSatisfying(
                        WatchMessage.Events.class,
                        sent -> assertThat(sent.events()).hasSize(5));
    }

    @ParameterizedTest
    @CsvSource({"1000000, true", "2000, false"})
    void largeDeleteLoadsPreviousVersionsTogetherAndCountsThem(long bytesMax, boolean delivered) {
        hub = new WatchHub(history, rounds::add, new WatchLimits(10, 10, 10, 1 << 20, 10, 1, bytesMax), 2);
        List<WatchMessage> messages = watch(3, true);
        List<KeyEvent> deletions = IntStream.range(0, 100)
                .mapToObj(i -> new KeyEvent(KeyValue.tombstone(Bytes.utf8("key" + i), 3), i, null))
                .toList();
        List<Bytes> singleLookups = new ArrayList<>();

        hub.publish(3, deletions, new PreviousVersions() {
            @Override
            public KeyValue before(Bytes key, long main) {
                singleLookups.add(key);
                return version(key);
            }

            @Override
            public Map<Bytes, KeyValue> beforeAll(List<Bytes> keys, long main, long limit) {
                return keys.stream().skip(1).collect(Collectors.toMap(key -> key, this::version));
            }

            private KeyValue version(Bytes key) {
                return new KeyValue(key, Bytes.wrap(new byte[1_000]), 2, 2, 1, 0);
            }
        });

        assertThat(singleLookups).isEqualTo(delivered ? List.of(Bytes.utf8("key0")) : List.of());
        assertThat(messages).hasSize(delivered ? 2 : 1);
        if (delivered) {
            assertThat(((WatchMessage.Events) messages.get(1)).events())
                    .hasSize(100)
                    .allSatisfy(sent -> assertThat(sent.event().prevKv())
                            .extracting(KeyValue::key)
                            .isEqualTo(sent.event().kv().key()));
        }
    }

    /** A watch that had to read the revision from the history would be cancelled by the next compaction. */
    @Test
    void liveWatchReceivesALargeDeleteWithoutTheHistory() {
        hub = new WatchHub(history, rounds::add, WatchLimits.ofHeap(1L << 30), 2);
        Bytes value = Bytes.wrap(new byte[6 << 20]);
        List<WatchMessage> messages = watch(3, true);

        hub.publish(3, DELETIONS, (key, main) -> new KeyValue(key, value, 2, 2, 1, 0));

        assertThat(rounds).isEmpty();
        assertThat(((WatchMessage.Events) messages.get(1)).events())
                .hasSize(5)
                .allMatch(sent -> sent.event().prevKv() != null);
    }
}
