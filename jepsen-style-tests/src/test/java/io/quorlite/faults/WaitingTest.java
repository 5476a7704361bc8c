package io.quorlite.faults;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.quorlite.testing.InconclusiveError;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WaitingTest {
    private static boolean fails(Status status) {
        throw status.asRuntimeException();
    }

    @Test
    void timeoutIsInconclusiveIfNodeWasNeverReachable() {
        assertThatThrownBy(() -> Waiting.until("all writes", Duration.ZERO, () -> fails(Status.UNAVAILABLE)))
                .isInstanceOf(InconclusiveError.class)
                .hasMessageContainingAll("all writes", "UNAVAILABLE");
    }

    @Test
    void timeoutIsFailedAssertionIfNodeReportsCorruption() {
        assertThatThrownBy(() -> Waiting.until("all writes", Duration.ZERO, () -> fails(Status.DATA_LOSS)))
                .isExactlyInstanceOf(AssertionError.class);
    }

    @Test
    void timeoutIsFailedAssertionIfAnyPollSawWrongState() {
        AtomicInteger polls = new AtomicInteger();

        assertThatThrownBy(() -> Waiting.until(
                        "all writes",
                        Duration.ofMillis(200),
                        () -> polls.incrementAndGet() > 1 && fails(Status.UNAVAILABLE)))
                .isExactlyInstanceOf(AssertionError.class);
    }
}
