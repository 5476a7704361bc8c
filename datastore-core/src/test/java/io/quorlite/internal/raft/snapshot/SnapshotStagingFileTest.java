package io.quorlite.internal.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStagingFileTest {
    /** {@code /proc} reports no free space, like an in-memory file system without a size limit. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void acceptsSnapshotOnFileSystemWithoutSize(@TempDir Path directory) throws IOException {
        new SnapshotStagingFile(Path.of("/proc")).requireFreeSpace(1 << 20);

        assertThatThrownBy(() -> new SnapshotStagingFile(directory).requireFreeSpace(Long.MAX_VALUE / 2))
                .isInstanceOf(IOException.class);
    }
}
