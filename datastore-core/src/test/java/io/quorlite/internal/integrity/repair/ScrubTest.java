package io.quorlite.internal.integrity.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.SqliteStore;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubTest {
    @Test
    void pausesForAnHourAfterFullPass(@TempDir Path directory) throws Exception {
        AtomicInteger slices = new AtomicInteger();
        try (StoreState state =
                new StoreState(SqliteStore.FACTORY, directory.resolve("quorlite.db"), 1, 1, failure -> {})) {
            Scrub scrub = new Scrub(
                    state,
                    slice -> {
                        slices.incrementAndGet();
                        slice.run();
                    },
                    failure -> {});

            for (int i = 0; i <= Scrub.PAUSE_TICKS; i++) {
                scrub.tick();
            }
            assertThat(slices).hasValue(1);

            scrub.tick();
            assertThat(slices).hasValue(2);
        }
    }
}
