package io.quorlite.internal.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.DiskStatus.Room;
import org.junit.jupiter.api.Test;

/** Tests the free-space thresholds and the transitions between levels. */
class SpaceLimitsTest {
    private static final long MIB = 1L << 20;

    private final SpaceLimits large = SpaceLimits.of(100L << 30);

    @Test
    void limitsScaleDownWithDiskSize() {
        assertThat(large).isEqualTo(new SpaceLimits(64 * MIB, 2048 * MIB, 32 * MIB));
        assertThat(SpaceLimits.of(512 * MIB)).isEqualTo(new SpaceLimits(32 * MIB, 64 * MIB, 16 * MIB));
        assertThat(SpaceLimits.of(56 * MIB)).isEqualTo(new SpaceLimits(8 * MIB, 16 * MIB, 4 * MIB));
    }

    @Test
    void missingReserveDoesNotCountAsFreeSpace() {
        assertThat(large.level(Room.ENOUGH, 64 * MIB, 32 * MIB)).isEqualTo(Room.SCARCE);
        assertThat(large.level(Room.ENOUGH, 64 * MIB, 0)).isEqualTo(Room.FULL);
        assertThat(large.level(Room.ENOUGH, 96 * MIB, 0)).isEqualTo(Room.SCARCE);
    }

    @Test
    void releasingReserveDoesNotAllowGrowth() {
        long free = large.releaseReserveBytes() - 1;

        assertThat(large.level(Room.FULL, free, large.reserveBytes())).isEqualTo(Room.FULL);
        assertThat(large.level(Room.FULL, free + large.reserveBytes() - large.startBytes(), large.startBytes()))
                .isEqualTo(Room.FULL);
    }

    @Test
    void allWritesStopOnlyAfterReserveIsReleased() {
        assertThat(large.level(Room.FULL, 0, large.reserveBytes())).isEqualTo(Room.FULL);
        assertThat(large.level(Room.FULL, large.stopAllWritesBytes() - 1, large.startBytes()))
                .isEqualTo(Room.NONE);
        assertThat(large.level(Room.FULL, large.stopAllWritesBytes(), large.startBytes()))
                .isEqualTo(Room.FULL);
    }

    @Test
    void freeSpaceLevelsHaveHysteresis() {
        long whole = large.reserveBytes();

        assertThat(large.level(Room.FULL, 79 * MIB, whole)).isEqualTo(Room.FULL);
        assertThat(large.level(Room.SCARCE, 79 * MIB, whole)).isEqualTo(Room.SCARCE);
        assertThat(large.level(Room.FULL, 80 * MIB, whole)).isEqualTo(Room.SCARCE);
        assertThat(large.level(Room.SCARCE, 2559 * MIB, whole)).isEqualTo(Room.SCARCE);
        assertThat(large.level(Room.FULL, 2560 * MIB, whole)).isEqualTo(Room.ENOUGH);
    }
}
