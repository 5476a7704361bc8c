package io.quorlite.server.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WaitingReadsTest {
    private static final long MIB = 1 << 20;

    private final ResponseMemoryLimiter memory = new ResponseMemoryLimiter(16 * MIB);
    private final WaitingReads reads = new WaitingReads(memory, Duration.ofMinutes(1));

    private final class SizedRead implements WaitingReads.Read<Long> {
        private final long bytes;
        volatile boolean cancelled;

        SizedRead(long bytes) {
            this.bytes = bytes;
        }

        @Override
        public CompletableFuture<Long> attempt() {
            return CompletableFuture.supplyAsync(
                    () -> {
                        memory.reserve(bytes);
                        return bytes;
                    },
                    Runnable::run);
        }

        @Override
        public long reachedBytes() {
            return bytes;
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }
    }

    @Test
    void largeReadsWaitInOrderWhileSmallOnesPass() throws Exception {
        memory.count(12 * MIB);
        SizedRead abandoned = new SizedRead(12 * MIB);
        CompletableFuture<Long> dropped = reads.run(abandoned);
        CompletableFuture<Long> first = reads.run(new SizedRead(11 * MIB));
        CompletableFuture<Long> second = reads.run(new SizedRead(10 * MIB));
        assertThat(reads.run(new SizedRead(100))).isCompleted();

        abandoned.cancelled = true;
        assertThatThrownBy(dropped::get).matches(ResponseMemoryLimiter::isRejection);
        memory.count(-12 * MIB);
        assertThat(first.get()).isEqualTo(11 * MIB);
        assertThat(second).isNotDone();

        memory.count(-11 * MIB);
        assertThat(second.get()).isEqualTo(10 * MIB);
    }

    @Test
    void rejectsAReadThatDoesNotFitAlone() {
        assertThat(reads.run(new SizedRead(17 * MIB))).isCompletedExceptionally();
    }

    @Test
    void rejectsReadsBeyondTheQueue() {
        memory.count(16 * MIB);
        SizedRead read = new SizedRead(MIB);
        for (int i = 0; i < WaitingReads.WAITING_MAX; i++) {
            assertThat(reads.run(read)).isNotDone();
        }

        assertThat(reads.run(read)).isCompletedExceptionally();
        read.cancelled = true;
    }

    @Test
    void timesOutIfNoMemoryIsReleased() {
        memory.count(16 * MIB);

        assertThatThrownBy(new WaitingReads(memory, Duration.ofMillis(30)).run(new SizedRead(MIB))::get)
                .matches(ResponseMemoryLimiter::isRejection);
    }
}
