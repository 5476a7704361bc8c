package io.quorlite.internal.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends through a window over a modelled link, in virtual time. */
class SendWindowTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private record Echo(long position, long dueNanos) {}

    private final SendWindow window = new SendWindow();
    private final Queue<Echo> echoes = new ArrayDeque<>();
    private long now;
    private long linkFreeNanos;
    private long longestQueueNanos;

    /** Sends as much as the window allows for {@code seconds}, and returns the share of the bandwidth that was used. */
    private double send(long bytesPerSecond, long roundTripMillis, int seconds) {
        long bytes = 0;
        longestQueueNanos = 0;
        for (long end = now + seconds * SECOND; now < end; ) {
            int count = window.allowance(Integer.MAX_VALUE, now);
            window.sent(count);
            bytes += count;
            linkFreeNanos = Math.max(linkFreeNanos, now) + count * SECOND / bytesPerSecond;
            longestQueueNanos = Math.max(longestQueueNanos, linkFreeNanos - now);
            long marker = window.nextMarker(now);
            if (marker != 0) {
                echoes.add(new Echo(marker, linkFreeNanos + TimeUnit.MILLISECONDS.toNanos(roundTripMillis)));
            }
            if (count == 0) {
                Echo echo = echoes.remove(); // throws if the window is full and no echo will open it
                now = Math.max(now, echo.dueNanos());
                window.echoed(echo.position(), now);
            }
        }
        return (double) bytes / bytesPerSecond / seconds;
    }

    @ParameterizedTest
    @CsvSource({"32000, 200", "32000, 1", "125000, 40", "12500000, 100", "125000000, 1"})
    void fillsTheLinkWithoutDelayingHeartbeats(long bytesPerSecond, long roundTripMillis) {
        assertThat(send(bytesPerSecond, roundTripMillis, 60)).isGreaterThan(0.85);
        assertThat(longestQueueNanos).isLessThan(SECOND * 7 / 10);
    }

    @Test
    void recoversAfterThePathBecomesLonger() {
        send(1_000_000, 1, 10);
        send(1_000_000, 600, 30);

        assertThat(send(1_000_000, 600, 30)).isGreaterThan(0.7);
    }

    @Test
    void restartsSmallAfterAnIdlePeriod() {
        send(125_000_000, 1, 2);
        for (Echo echo : echoes) {
            now = echo.dueNanos();
            window.echoed(echo.position(), now);
        }
        echoes.clear();
        window.received(window.sent(0));
        now += 2 * SECOND;

        send(32_000, 1, 10);

        assertThat(longestQueueNanos).isLessThan(SECOND * 7 / 10);
    }
}
