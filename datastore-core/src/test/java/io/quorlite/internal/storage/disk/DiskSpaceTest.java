package io.quorlite.internal.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorlite.datastore.internal.DiskStatus.Room;
import io.quorlite.internal.support.LogQueue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class DiskSpaceTest {
    private static final long MIB = 1L << 20;

    private static final class FakeVolume implements Volume {
        long free = 50L << 30;

        @Override
        public long totalBytes() {
            return 100L << 30;
        }

        @Override
        public long freeBytes() {
            return free;
        }
    }

    @TempDir
    Path temp;

    private final FakeVolume volume = new FakeVolume();

    @Test
    void countsInFlightWritesAgainstFreeSpace() throws Exception {
        DiskSpace disk = new DiskSpace("n", volume, new SpaceReserve(temp), task -> {}, full -> {});
        volume.free = (64 + 32 + 30) * MIB; // the reserve has not been created yet
        disk.tick();

        disk.writeStarted(9 * MIB);
        assertThat(disk.rejectionReason(MIB / 4)).isNull();
        assertThat(disk.rejectionReason(2 * MIB)).isNotNull();
        disk.answered(9 * MIB);

        assertThat(disk.rejectionReason(2 * MIB)).isNull();
    }

    @Test
    void staysFullUntilRejectedWriteWouldFit() throws Exception {
        DiskSpace disk = new DiskSpace("n", volume, new SpaceReserve(temp), task -> {}, full -> {});
        volume.free = (64 + 32 + 5) * MIB;
        disk.tick();
        assertThat(disk.status().room()).isEqualTo(Room.SCARCE);

        assertThat(disk.rejectionReason(2 * MIB)).isNotNull();
        disk.tick();
        assertThat(disk.status().room()).isEqualTo(Room.FULL);
        disk.tick();
        assertThat(disk.status().room()).isEqualTo(Room.FULL);

        volume.free = (80 + 32 + 6) * MIB;
        disk.tick();
        assertThat(disk.rejectionReason(2 * MIB)).isNull();
    }

    /** A compaction can free so much space between two polls that the member skips a level. */
    @ParameterizedTest
    @CsvSource({
        "0, NONE, 60, FULL, false",
        "0, NONE, 1000, SCARCE, true",
        "0, NONE, 50000, ENOUGH, true",
        "60, FULL, 1000, SCARCE, true",
        "60, FULL, 50000, ENOUGH, true",
        "1000, SCARCE, 50000, ENOUGH, false"
    })
    void logsThatWritesResumeWheneverDiskStopsBeingFull(
            long mibBefore, Room before, long mibAfter, Room after, boolean resumes) throws Exception {
        volume.free = mibBefore * MIB;
        DiskSpace disk = new DiskSpace("recovering", volume, new SpaceReserve(temp), task -> {}, full -> {});
        assertThat(disk.status().room()).isEqualTo(before);
        Logger logger = (Logger) LoggerFactory.getLogger(DiskSpace.class);
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        LogQueue.flush();
        logger.addAppender(events);
        logger.setLevel(Level.INFO);
        try {
            volume.free = mibAfter * MIB;
            disk.tick();
        } finally {
            LogQueue.flush();
            logger.setLevel(null);
            logger.detachAppender(events);
        }

        assertThat(disk.status().room()).isEqualTo(after);
        assertThat(events.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(message -> message.startsWith("recovering ") && message.contains("accepts writes again"))
                .hasSize(resumes ? 1 : 0);
    }

    @Test
    void oversizedWriteDoesNotBlockSmallerWrites() throws Exception {
        DiskSpace disk = new DiskSpace("n", volume, new SpaceReserve(temp), task -> {}, full -> {});
        volume.free = (150 + 32) * MIB;
        disk.tick();

        assertThat(disk.rejectionReason(40 * MIB)).isNotNull();
        disk.tick();

        assertThat(disk.rejectionReason(MIB)).isNull();
        assertThat(disk.status().room()).isEqualTo(Room.SCARCE);
    }

    @Test
    void allowsTemporaryUseOnlyIfFreeSpaceLevelStaysUnchanged() throws Exception {
        DiskSpace disk = new DiskSpace("n", volume, new SpaceReserve(temp), task -> {}, full -> {});
        volume.free = (64 + 32 + 30) * MIB; // the reserve has not been created yet

        assertThat(disk.hasTemporarySpace(30 * MIB)).isTrue();
        assertThat(disk.hasTemporarySpace(31 * MIB)).isFalse();
        assertThat(disk.status().room()).as("nothing was taken").isEqualTo(Room.SCARCE);

        volume.free = (16 + 32 + 30) * MIB;
        assertThat(disk.hasTemporarySpace(30 * MIB)).as("on a full disk").isTrue();
        assertThat(disk.hasTemporarySpace(31 * MIB)).isFalse();
    }

    @Test
    void releasesReserveAtOnceIfListenerUsesUpFreeSpace() throws Exception {
        SpaceReserve reserve = new SpaceReserve(temp);
        DiskSpace disk = new DiskSpace("n", volume, reserve, Runnable::run, full -> volume.free = 0);
        SpaceLimits limits = SpaceLimits.of(volume.totalBytes());
        for (int i = 0; i < 50; i++) {
            disk.tick();
        }

        volume.free = limits.growthBytes() - 1;
        disk.tick();

        assertThat(reserve.bytes()).isEqualTo(limits.startBytes());
    }

    @Test
    void createsReserveAndReleasesAllButStartupShareWhenFull() throws Exception {
        List<Boolean> thrift = new ArrayList<>();
        SpaceReserve reserve = new SpaceReserve(temp);
        DiskSpace disk = new DiskSpace("n", volume, reserve, Runnable::run, thrift::add);
        SpaceLimits limits = SpaceLimits.of(volume.totalBytes());
        for (int i = 0; i < 50; i++) {
            disk.tick();
        }
        assertThat(reserve.bytes()).isEqualTo(limits.reserveBytes());
        assertThat(thrift).isEmpty();

        volume.free = limits.releaseReserveBytes() - 1;
        disk.tick();
        assertThat(thrift).containsExactly(true);
        assertThat(reserve.bytes()).isEqualTo(limits.startBytes());
        disk.tick();
        assertThat(disk.rejectionReason(0)).as("a deletion").isNull();

        volume.free = 0;
        disk.tick();
        assertThat(disk.status().room()).isEqualTo(Room.NONE);
        assertThat(disk.rejectionReason(0)).as("a deletion").isNotNull();
        assertThat(reserve.bytes()).isEqualTo(limits.startBytes());

        volume.free = 50L << 30;
        for (int i = 0; i < 50; i++) {
            disk.tick();
        }
        assertThat(thrift).containsExactly(true, false);
        assertThat(reserve.bytes()).isEqualTo(limits.reserveBytes());
    }

    @Test
    void reserveDoesNotGrowAgainAfterFinalRelease() throws Exception {
        DiskSpace disk = new DiskSpace("n", volume, new SpaceReserve(temp), Runnable::run, full -> {});
        for (int i = 0; i < 12; i++) {
            disk.tick();
        }
        assertThat(temp.resolve("reserve")).isNotEmptyFile();

        disk.releaseReserve();
        disk.tick();

        assertThat(temp.resolve("reserve")).isEmptyFile();
    }

    @Test
    void releasesPartialReserveIfQuotaIsExceeded() throws Exception {
        List<Long> before = new ArrayList<>();
        SpaceReserve reserve = new SpaceReserve(temp) {
            @Override
            synchronized void grow(long goalBytes) throws IOException {
                before.add(bytes());
                if (bytes() >= 3 * MIB) {
                    throw new IOException("Disk quota exceeded");
                }
                super.grow(goalBytes);
            }
        };
        DiskSpace disk = new DiskSpace("n", volume, reserve, Runnable::run, full -> {});

        for (int i = 0; i < 50; i++) {
            disk.tick();
        }

        assertThat(reserve.bytes()).isZero();
        assertThat(before).as("one try").containsExactly(0L, MIB, 2 * MIB, 3 * MIB);
    }

    @Test
    void reserveDoesNotGrowIfTooLittleSpaceWouldRemain() throws Exception {
        SpaceReserve reserve = new SpaceReserve(temp);

        reserve.grow(Long.MAX_VALUE / 2);

        assertThat(reserve.bytes()).isZero();
    }
}
