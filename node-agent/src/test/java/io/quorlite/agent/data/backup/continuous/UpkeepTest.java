package io.quorlite.agent.data.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpkeepTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    @Test
    void baseBackupExpiresAfterTheRetentionAndAtMostTwoStepsLater() {
        Duration retention = Duration.ofHours(160);
        Upkeep upkeep = new Upkeep(1, 0, List.of());
        for (long hour = 1; hour <= 1_000; hour++) {
            upkeep = upkeep.withBase(hour, hour * HOUR, retention);

            assertThat(upkeep.expiredIndex(hour * HOUR, retention))
                    .isBetween(Math.max(0, hour - 180), Math.max(0, hour - 160));
            assertThat(upkeep.ages()).hasSizeLessThan(20);
        }
    }
}
