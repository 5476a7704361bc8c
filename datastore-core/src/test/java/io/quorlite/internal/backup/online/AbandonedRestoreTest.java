package io.quorlite.internal.backup.online;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.statemachine.Staging;
import io.quorlite.mvcc.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AbandonedRestoreTest {
    private final List<Long> dropped = new ArrayList<>();
    private Staging staging = Staging.of(7, 10);
    private boolean leads = true;
    private long minutes;
    private final AbandonedRestore abandoned =
            new AbandonedRestore(() -> staging, () -> leads, dropped::add, () -> TimeUnit.MINUTES.toNanos(minutes));

    @Test
    void leaderDropsStalledRestoreUpload() {
        after(0);
        after(9);
        staging = staging.with(Bytes.utf8("more"));
        after(9);
        after(9);
        assertThat(dropped).as("it was heard of 9 minutes ago").isEmpty();

        after(2);
        assertThat(dropped).containsExactly(7L);

        after(11);
        assertThat(dropped).as("the first one was lost").containsExactly(7L, 7L);
    }

    @Test
    void followerDoesNotDropStalledRestoreUpload() {
        leads = false;
        after(0);
        after(11);
        assertThat(dropped).isEmpty();

        leads = true;
        after(1);
        assertThat(dropped).containsExactly(7L);
    }

    private void after(long passed) {
        minutes += passed;
        abandoned.tick();
    }
}
