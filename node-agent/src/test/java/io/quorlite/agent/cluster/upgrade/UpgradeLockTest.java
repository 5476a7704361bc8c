package io.quorlite.agent.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.data.migration.EtcdConnection;
import io.quorlite.agent.data.migration.LiveStore;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.internal.membership.UpgradeLease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpgradeLockTest {
    private static final Duration LONGEST = Duration.ofMinutes(10);
    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");

    @TempDir
    Path temp;

    @Test
    void lockIsExclusiveAndHolderCanReacquireIt() throws Exception {
        try (LiveStore store = new LiveStore(temp);
                UpgradeLock first = new UpgradeLock(store.connect(), "n1", MEMBERS);
                UpgradeLock third = new UpgradeLock(store.connect(), "n3", MEMBERS)) {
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
                UpgradeLock holder = new UpgradeLock(store.connect(), "n2", MEMBERS);
                UpgradeLock resumed = new UpgradeLock(store.connect(), "n2", List.of("n2", "n3"));
                UpgradeLock other = new UpgradeLock(store.connect(), "n3", List.of("n2", "n3"))) {
            assertThat(holder.tryAcquire(LONGEST)).isTrue();

            other.releaseIfHeld();
            assertThat(other.tryAcquire(LONGEST)).isFalse();
            assertThat(other.otherHolder()).hasValue(0);
            assertThat(resumed.otherHolder()).isEmpty();

            resumed.releaseIfHeld();
            assertThat(other.tryAcquire(LONGEST)).isTrue();
            holder.releaseIfHeld();
            assertThat(resumed.otherHolder()).hasValue(1);
        }
    }

    @Test
    void recognizesLockOfEarlierReleaseByIndex() throws Exception {
        try (LiveStore store = new LiveStore(temp);
                EtcdConnection earlier = store.connect();
                UpgradeLock first = new UpgradeLock(store.connect(), "n1", MEMBERS);
                UpgradeLock third = new UpgradeLock(store.connect(), "n3", MEMBERS)) {
            var unused = earlier.leases()
                    .leaseGrant(LeaseGrantRequest.newBuilder()
                            .setID(UpgradeLease.ID)
                            .setTTL(1002)
                            .build());

            assertThat(first.tryAcquire(LONGEST)).isFalse();
            assertThat(first.otherHolder()).hasValue(2);
            assertThat(third.tryAcquire(LONGEST)).isTrue();
        }
    }
}
