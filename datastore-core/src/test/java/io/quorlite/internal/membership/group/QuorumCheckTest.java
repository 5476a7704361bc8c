package io.quorlite.internal.membership.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class QuorumCheckTest {
    private static final Optional<String> REFUSAL = Optional.of("Refused: n2 is gone.");
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private long nowNanos;
    private long respondedNanos = -1;
    private Duration longest = Duration.ZERO;
    private final QuorumCheck check = new QuorumCheck(() -> nowNanos);
    private final CompletableFuture<Optional<String>> result = check.await(this::refusal);

    private Optional<String> refusal(Duration heardWithin) {
        longest = heardWithin.compareTo(longest) > 0 ? heardWithin : longest;
        return nowNanos - respondedNanos <= heardWithin.toNanos() ? Optional.empty() : REFUSAL;
    }

    private void pass(Duration time) {
        for (long end = nowNanos + time.toNanos(); nowNanos < end; nowNanos += TICK_NANOS) {
            check.tick();
        }
        check.tick();
    }

    @Test
    void ignoresResponsesFromBeforeTheCheckAndThoseOlderThanOneSecond() {
        pass(QuorumCheck.TIMEOUT);

        assertThat(result).isCompletedWithValue(REFUSAL);
        assertThat(longest).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void acceptsVoterThatRespondsDuringTheCheck() {
        pass(Duration.ofSeconds(2));
        assertThat(result).isNotDone();
        respondedNanos = nowNanos;
        pass(Duration.ZERO);

        assertThat(result).isCompletedWithValue(Optional.empty());
    }
}
