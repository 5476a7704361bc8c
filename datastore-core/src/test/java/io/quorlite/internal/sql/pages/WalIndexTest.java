package io.quorlite.internal.sql.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalIndexTest {
    @Test
    void growsByWholeMemoryPagesOf64KiB(@TempDir Path directory) throws IOException {
        Path file = Files.write(directory.resolve("db-shm"), new byte[65_536]);
        try (WalIndex index = new WalIndex(PositionalFile.openForWriting(file))) {
            for (int frame = 1; frame <= 20_000; frame++) {
                index.add(frame, frame);
                assertThat(Files.size(file) % 65_536).isZero();
            }
            assertThat(index.find(9_000, 20_000)).isEqualTo(9_000);
        }
    }
}
