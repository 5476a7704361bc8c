package io.quorlite.internal.backup.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.Backup;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class BackupCallsTest {
    @Test
    void failedCleanupDoesNotBlockLaterBackups(@TempDir Path temp) throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("data")))) {
            LoopbackCluster.put(store, "key", "value");
            Path undeletable = Files.createDirectories(temp.resolve("data/staging/backup-copy/file"));
            assertThatThrownBy(() -> store.backup(temp.resolve("first"))).isInstanceOf(IOException.class);
            Files.delete(undeletable);

            // another thread, because the lock is reentrant
            FutureTask<Backup> second = new FutureTask<>(() -> store.backup(temp.resolve("second")));
            DaemonThreads.start("second-backup", second);

            assertThat(second.get().revision()).isEqualTo(2);
        }
    }
}
