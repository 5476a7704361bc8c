package io.quorlite.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class MemberCloserTest {
    @Test
    void waitsForTheCallbackOnTheClosingThread() {
        Thread caller = Thread.currentThread();
        AtomicBoolean notified = new AtomicBoolean();
        MemberCloser closer = new MemberCloser("member", () -> {}, () -> {
            if (Thread.currentThread() != caller) {
                LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
                notified.set(true);
            }
        });

        boolean notifiedAtReturn = closer.run(Duration.ofSeconds(30)) && notified.get();

        assertThat(notifiedAtReturn).isTrue();
    }
}
