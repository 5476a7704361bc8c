package io.quorlite.node.internal.data.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpkeepTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    @Test
    void baseBackupExpiresAfterTheRetentionAndAtMostTwoStepsLater() {
        Duration retention = Duration.ofHours(160);
        Upkeep upkeep = new Upkeep(1, 0, List.of(), null);
        for (long hour = 1; hour <= 1_000; hour++) {
            upkeep = upkeep.withBase(hour, hour * HOUR, retention);

            assertThat(upkeep.expiredIndex(hour * HOUR, retention))
                    .isBetween(Math.max(0, hour - 180), Math.max(0, hour - 160));
            assertThat(upkeep.ages()).hasSizeLessThan(20);
        }
    }

    @Test
    void keepsOlderTimelinesForOneRetentionAfterAnUpgrade() {
        Duration retention = Duration.ofMillis(1_000);
        Upkeep ofRelease04 = new Upkeep(2, 0, List.of(new Upkeep.Age(10, 0)), null);
        assertThat(ofRelease04.supersedesOlderTimelines(5_000, retention)).isFalse();

        Upkeep upgraded = ofRelease04.withBase(20, 5_000, retention).withBase(30, 5_500, retention);
        assertThat(upgraded.supersedesOlderTimelines(5_999, retention)).isFalse();
        assertThat(upgraded.supersedesOlderTimelines(6_000, retention)).isTrue();
    }
}
