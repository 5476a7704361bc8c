package io.quorlite.internal.integrity.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.SqliteStores;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubTest {
    @Test
    void pausesForAnHourAfterFullPass(@TempDir Path directory) throws Exception {
        AtomicInteger slices = new AtomicInteger();
        try (StoreState state =
                new StoreState(SqliteStores.FACTORY, directory.resolve("quorlite.db"), 1, 1, failure -> {})) {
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

    @Test
    void singleNodeReportsEveryCorruptRow(@TempDir Path directory) throws Exception {
        DatastoreConfig config = DatastoreConfig.inDirectory(directory);
        try (MemberStore store = MemberStore.open(config)) {
            for (int i = 0; i < 5; i++) {
                LoopbackCluster.put(store, "key" + i, "value");
            }
        }
        Path file = directory.resolve("db/quorlite.db");
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            statement.execute("UPDATE history SET value = x'00' WHERE CAST(key AS TEXT) IN ('key1', 'key3')");
        }
        List<String> found = new ArrayList<>();
        long clusterId = QuorumLoss.inspect(directory).clusterId();

        try (StoreState state = new StoreState(SqliteStores.FACTORY, file, clusterId, 1, failure -> {})) {
            Scrub scrub = new Scrub(state, Runnable::run, failure -> found.add(failure.getMessage()));
            for (int i = 0; i < 10; i++) {
                scrub.tick();
            }
        }

        assertThat(found).containsExactly("history row 3.0 fails its checksum", "history row 5.0 fails its checksum");
    }
}
