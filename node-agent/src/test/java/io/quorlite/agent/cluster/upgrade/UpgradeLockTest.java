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
                UpgradeLock first = new UpgradeLock(store.connect(), "n1", 0);
                UpgradeLock third = new UpgradeLock(store.connect(), "n3", 2)) {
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

    @Test
    void holderKeepsLockIfIndexesShift() throws Exception {
        try (LiveStore store = new LiveStore(temp);
                UpgradeLock holder = new UpgradeLock(store.connect(), "n2", 1);
                UpgradeLock resumed = new UpgradeLock(store.connect(), "n2", 0);
                UpgradeLock other = new UpgradeLock(store.connect(), "n3", 1)) {
            assertThat(holder.tryAcquire(LONGEST)).isTrue();

            other.releaseIfHeld();
            assertThat(other.tryAcquire(LONGEST)).isFalse();
            assertThat(other.otherHolder()).isPresent();
            assertThat(resumed.otherHolder()).isEmpty();

            resumed.releaseIfHeld();
            assertThat(other.tryAcquire(LONGEST)).isTrue();
            holder.releaseIfHeld();
            assertThat(resumed.otherHolder()).hasValue(1);
        }
    }
}
