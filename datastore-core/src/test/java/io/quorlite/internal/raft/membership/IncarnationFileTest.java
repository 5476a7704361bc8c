package io.quorlite.internal.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.replication.CorruptLogException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IncarnationFileTest {
    @Test
    void rejectsEveryFlippedBitAndEveryTruncation(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("incarnations");
        Map<Long, Long> incarnations = Map.of(1L, -7L, Long.MIN_VALUE, 9L);
        IncarnationFile.write(file, incarnations);
        assertThat(IncarnationFile.read(file)).isEqualTo(incarnations);
        byte[] intact = Files.readAllBytes(file);

        for (int at = 0; at < intact.length; at++) {
            byte[] flipped = intact.clone();
            flipped[at] ^= (byte) (1 << at % Byte.SIZE);
            for (byte[] corrupt : List.of(flipped, Arrays.copyOf(intact, at))) {
                Files.write(file, corrupt);
                assertThatThrownBy(() -> IncarnationFile.read(file)).isInstanceOf(CorruptLogException.class);
            }
        }
    }
}
