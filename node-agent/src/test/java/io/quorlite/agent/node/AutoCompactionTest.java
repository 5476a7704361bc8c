package io.quorlite.agent.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@RealTime
class AutoCompactionTest {
    @TempDir
    Path directory;

    @Test
    void compactsAfterRetentionIsSet() throws Exception {
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(directory));
                AutoCompaction compaction = AutoCompaction.start(store, HistoryRetention.ALL)) {
            for (int i = 0; i < 10; i++) {
                store.put(Op.Put.of(Bytes.utf8("k"), Bytes.utf8("v" + i))).get(30, TimeUnit.SECONDS);
            }
            assertThat(store.status().compactRevision()).isNegative();

            compaction.retention(new HistoryRetention(Duration.ZERO, 4));

            while (store.status().compactRevision() != 7) {
                TimeUnit.MILLISECONDS.sleep(5);
            }
        }
    }
}
