package io.quorlite.jdbc.session.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class PollTimerTest {
    private static final byte[] RESPONSE = {1};

    private record Alarm(long nanos, CompletableFuture<Boolean> fired) {}

    private final AtomicLong nanos = new AtomicLong();
    private final List<Alarm> alarms = new CopyOnWriteArrayList<>();
    private final PollTimer timer = new PollTimer(nanos::get, delayNanos -> {
        Alarm alarm = new Alarm(nanos.get() + delayNanos, new CompletableFuture<>());
        alarms.add(alarm);
        return alarm.fired();
    });

    private void advance(long millis) {
        long now = nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
        for (Alarm alarm : alarms) {
            if (alarm.nanos() <= now) {
                alarm.fired().complete(true);
            }
        }
    }

    private void finishCall(int waitMillis) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        CompletableFuture<byte[]> poll = timer.await(response, waitMillis);
        response.complete(RESPONSE);
        assertThat(poll.join()).isSameAs(RESPONSE);
    }

    private void assertExpiresAfter(CompletableFuture<byte[]> poll, long millis) {
        advance(millis - 1);
        assertThat(poll.isDone()).isFalse();
        advance(1);
        assertThat(poll.getNow(RESPONSE)).isSameAs(PollTimer.EXPIRED);
    }

    @Test
    void callsOfOneSessionScheduleOneAlarm(@TempDir Path temp) throws SessionException {
        try (SessionHost host = new SessionHost(
                        (name, create) -> new PlainSessionSource(temp.resolve(name)),
                        new HostLimits(1, 8 << 20, Duration.ofMinutes(5)),
                        nanos::get,
                        () -> timer);
                Session session = new RemoteSession(new DirectTransport(host.connect(), 0, 1_000), "test.db", true)) {
            for (int i = 0; i < 200; i++) {
                session.execute(Request.of("SELECT 1"));
                advance(1);
            }
        }

        assertThat(alarms).hasSizeLessThanOrEqualTo(1);
    }

    @Test
    void pollWaitsItsFullTimeAlthoughAnEarlierAlarmFires() {
        finishCall(100);
        advance(60);

        assertExpiresAfter(timer.await(new CompletableFuture<>(), 100), 100);
        assertThat(alarms).hasSize(2);
    }

    @Test
    void shorterWaitReplacesTheAlarm() {
        finishCall(100);

        assertExpiresAfter(timer.await(new CompletableFuture<>(), 10), 10);
        assertThat(alarms.get(0).fired().isCancelled()).isTrue();
    }

    @Test
    void idleSessionSchedulesNoAlarmUntilItsNextPoll() {
        finishCall(100);
        advance(100);
        assertThat(alarms).hasSize(1);

        assertExpiresAfter(timer.await(new CompletableFuture<>(), 100), 100);
    }

    @Test
    void overlappingPollsExpireSeparatelyAndLeaveTheCallRunning() {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        CompletableFuture<byte[]> first = timer.await(response, 100);
        advance(30);
        CompletableFuture<byte[]> second = timer.await(response, 100);

        assertExpiresAfter(first, 70);
        assertExpiresAfter(second, 30);
        assertThat(response.isDone()).isFalse();
    }

    @Test
    void releaseCancelsTheAlarmUnlessAPollIsWaiting() {
        CompletableFuture<byte[]> poll = timer.await(new CompletableFuture<>(), 100);
        timer.release();
        assertExpiresAfter(poll, 100);

        finishCall(100);
        timer.release();
        assertThat(alarms.get(1).fired().isCancelled()).isTrue();
    }
}
