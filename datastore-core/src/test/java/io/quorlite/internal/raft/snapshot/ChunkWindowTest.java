package io.quorlite.internal.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ChunkWindowTest {
    private final ChunkWindow window = new ChunkWindow();

    @Test
    void fastLinkGetsFullWindowOfLargestChunks() {
        transfer(100_000_000);

        assertThat(window.chunks()).isEqualTo(ChunkWindow.CHUNKS_MAX);
        assertThat(window.bytes()).isEqualTo(SnapshotMessages.CHUNK_BYTES_MAX);
    }

    @Test
    void linkThatBecomesSlowGetsOneSmallChunkAtATime() {
        transfer(100_000_000);
        transfer(32_000);

        assertThat(window.chunks()).isOne();
        assertThat(window.bytes()).isBetween(90_000, 100_000);
    }

    private void transfer(long bytesPerSecond) {
        for (int i = 0; i < 10; i++) {
            window.arrived(window.bytes(), TimeUnit.SECONDS.toNanos(window.bytes()) / bytesPerSecond);
        }
    }
}
