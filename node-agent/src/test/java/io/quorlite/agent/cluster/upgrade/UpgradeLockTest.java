package io.quorlite.agent.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.data.migration.LiveStore;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpgradeLockTest {
    private static final Duration LONGEST = Duration.ofMinutes(10);

    @TempDir
    Path temp;

    @Test
    void lockIsExclusiveAndHolderCanReacquireIt() throws Exception {
        try (LiveStore store = new LiveStore(temp);
                UpgradeLock first = new UpgradeLock(store.connect(), 0);
                UpgradeLock third = new UpgradeLock(store.connect(), 2)) {
            assertThat(first.tryAcquire(LONGEST)).isTrue();
            assertThat(third.tryAcquire(LONGEST)).isFalse();
            assertThat(third.otherHolder()).hasValue(0);
            assertThat(first.otherHolder()).isEmpty();

            third.releaseIfHeld(); // no effect: this node does not hold the lock
            assertThat(third.tryAcquire(LONGEST)).isFalse();
            assertThat(first.tryAcquire(LONGEST)).as("typed again").isTrue();

            first.releaseIfHeld();
            assertThat(third.tryAcquire(LONGEST)).isTrue();
            assertThat(first.otherHolder()).hasValue(2);
        }
    }
}
