package io.quorlite.internal.backup.online;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.testing.Polling;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveConversionTest {
    @Test
    void conversionOfLiveDatabaseYieldsToFullDiskAndToClose(@TempDir Path temp) throws Exception {
        Path file = Files.createFile(temp.resolve("snapshot.db"));
        try (StoreState state =
                new StoreState(SqliteStores.FACTORY, temp.resolve("quorlite.db"), 1, 1, failure -> {})) {
            state.write((store, machine) -> {
                store.begin();
                store.keySpace().append(new Revision(2, 0), new KeyValue(Bytes.utf8("k"), Bytes.EMPTY, 2, 2, 1, 0));
                store.keySpace().complete(2);
                store.commit(1, 1, 0);
            });
            state.save();
            Path other = Files.createFile(temp.resolve("other.db"));
            assertThatThrownBy(() -> state.use(store -> BackupCalls.convert(state, store, other, () -> true)))
                    .hasMessageContaining("disk is nearly full");

            CompletableFuture<Void> closed = state.use(store -> {
                CompletableFuture<Void> closing = CompletableFuture.runAsync(state::close);
                assertThatThrownBy(() -> {
                            Polling.await("the close", state::isSwapPending);
                            BackupCalls.convert(state, store, file, () -> false);
                        })
                        .hasMessageContaining("the snapshot was aborted");
                return closing;
            });

            closed.get(60, TimeUnit.SECONDS);
        }
    }
}
