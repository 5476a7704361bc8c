package io.quorlite.internal.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.DiskStatus.Room;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class VolumeTest {
    /** A file system that reports a size of 0, like an in-memory one without a size limit. */
    private static final Path WITHOUT_SIZE = Path.of("/proc");

    private record Fixed(long totalBytes, long freeBytes) implements Volume {}

    @TempDir
    Path root;

    @Test
    @EnabledOnOs(OS.LINUX)
    void fileSystemWithoutSizeIsNeverFull() throws IOException {
        Volume volume = Volume.local(WITHOUT_SIZE);
        DiskSpace disk = new DiskSpace("n", volume, new SpaceReserve(root), Runnable::run, full -> {});

        assertThat(disk.rejectionReason(1 << 20)).isNull();
        assertThat(disk.status().room()).isEqualTo(Room.ENOUGH);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void measuresFileSystemsOfLogAndDatabase() throws IOException {
        Files.createSymbolicLink(root.resolve("raft"), WITHOUT_SIZE);
        assertThat(Volume.local(root).totalBytes())
                .isEqualTo(Files.getFileStore(root).getTotalSpace());

        Files.createSymbolicLink(root.resolve("db"), WITHOUT_SIZE);
        assertThat(Volume.local(root).totalBytes()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void reportsSmallestSizeAndFreeSpaceOfAllVolumes() throws IOException {
        Volume both = Volume.fullest(List.of(new Fixed(100, 50), new Fixed(200, 40)));

        assertThat(both.totalBytes()).isEqualTo(100);
        assertThat(both.freeBytes()).isEqualTo(40);
    }
}
