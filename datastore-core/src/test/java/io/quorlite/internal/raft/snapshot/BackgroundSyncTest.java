package io.quorlite.internal.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BackgroundSyncTest {
    private static final int BYTES = (int) BackgroundSync.BYTES;

    @Test
    void writerDoesNotWaitForSyncOrStartSecondOne() throws Exception {
        AtomicInteger syncs = new AtomicInteger();
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        try (BackgroundSync sync = new BackgroundSync(() -> {
            syncs.incrementAndGet();
            disk.join();
        })) {
            sync.written(BYTES);
            sync.written(BYTES);
            disk.complete(true);
        }
        assertThat(syncs).hasValue(1);
    }

    @Test
    void closeReportsFailedSync() throws Exception {
        BackgroundSync sync = new BackgroundSync(() -> {
            throw new IOException("I/O error");
        });
        sync.written(BYTES);

        assertThatThrownBy(sync::close).isInstanceOf(IOException.class).hasMessageContaining("I/O error");
    }
}
