package io.quorlite.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.watch.WatchEvent;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class QueuedWatchTest {
    private static final int EVENTS = 200;
    private static final Bytes VALUE = Bytes.wrap(new byte[100_000]);

    /** A hub that stops at a sink that is not ready, and resumes only after {@code sinkReady}. */
    private static final class Source implements WatchStream {
        WatchSink inlet = new Receiver(); // until the stream is opened
        int published;
        int sent;
        boolean lagging;

        void send() {
            while (sent < published && !lagging) {
                lagging = !inlet.isReady();
                if (!lagging) {
                    sent++;
                    KeyValue kv = new KeyValue(Bytes.utf8("k"), VALUE, 1, sent, sent, 0);
                    inlet.deliver(new WatchMessage.Events(
                            0, sent, false, List.of(new WatchEvent(new KeyEvent(kv, 0, null)))));
                }
            }
        }

        @Override
        public void sinkReady() {
            lagging = false;
            send();
        }

        @Override
        public void create(WatchRequest request) {}

        @Override
        public void cancel(long watchId) {}

        @Override
        public void requestProgress() {}

        @Override
        public void close() {}
    }

    private static final class Receiver implements WatchSink {
        final List<Throwable> failures = new ArrayList<>();
        int credit;
        int received;
        long workNanos;

        @Override
        public boolean isReady() {
            return credit > 0;
        }

        @Override
        public void deliver(WatchMessage message) {
            long begunNanos = System.nanoTime();
            while (System.nanoTime() - begunNanos < workNanos) {
                Thread.onSpinWait();
            }
            assertThat(credit--).isPositive();
            assertThat(((WatchMessage.Events) message)
                            .events()
                            .get(0)
                            .event()
                            .kv()
                            .modRevision())
                    .isEqualTo(++received);
        }

        @Override
        public void fail(Throwable cause) {
            failures.add(cause);
        }
    }

    @Test
    void deliversEveryEventInOrderOnlyWhileTheSinkIsReadyAndBuffersFew() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Deque<Runnable> tasks = new ArrayDeque<>();
            Source source = new Source();
            Receiver receiver = new Receiver();
            WatchStream stream = QueuedWatch.open(
                    receiver,
                    inlet -> {
                        source.inlet = inlet;
                        return source;
                    },
                    tasks::add);
            for (int step = 0; step < 5_000; step++) {
                int choice = random.nextInt(3);
                if (choice == 0) {
                    source.published = Math.min(EVENTS, source.published + random.nextInt(20));
                    source.send();
                } else if (choice == 1 && receiver.credit == 0) {
                    receiver.credit = 1 + random.nextInt(30);
                    stream.sinkReady();
                } else if (!tasks.isEmpty()) {
                    tasks.remove().run();
                }
                assertThat(tasks.size() <= 1 && source.sent - receiver.received <= 11)
                        .isTrue();
            }
            assertThat(receiver.failures).as("seed %d", seed).isEmpty();
            assertThat(receiver.received).as("seed %d", seed).isEqualTo(EVENTS);
        }
    }

    @Test
    void aBusySinkLetsOtherTasksRunBeforeItsBacklogEnds() {
        Deque<Runnable> tasks = new ArrayDeque<>();
        Source source = new Source();
        Receiver receiver = new Receiver();
        receiver.credit = EVENTS;
        receiver.workNanos = 1_000_000;
        try (WatchStream stream = QueuedWatch.open(
                receiver,
                inlet -> {
                    source.inlet = inlet;
                    return source;
                },
                tasks::add)) {
            source.published = EVENTS;
            source.send();

            tasks.remove().run();
            assertThat(receiver.received).isLessThan(EVENTS);
            stream.sinkReady();

            while (!tasks.isEmpty()) {
                assertThat(tasks).hasSize(1);
                tasks.remove().run();
            }
            assertThat(receiver.failures).isEmpty();
            assertThat(receiver.received).isEqualTo(EVENTS);
        }
    }
}
