package io.quorlite.internal.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.QuorumLoss;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a {@code db} directory that an operator has mounted or linked onto a separate disk. */
class DatabaseOnItsOwnDiskTest {
    private static final int WRITES = 5;

    @TempDir
    Path directory;

    @Test
    void inspectReadsDatabaseOnSeparateDisk() throws Exception {
        Path memory = Path.of("/dev/shm");
        assumeTrue(Files.isWritable(memory) && !Files.getFileStore(memory).equals(Files.getFileStore(directory)));
        Path disk = Files.createTempDirectory(memory, "quorlite");
        try {
            Files.createSymbolicLink(directory.resolve("db"), disk);
            try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(directory))) {
                for (int i = 0; i < WRITES; i++) {
                    LoopbackCluster.put(store, "key", String.valueOf(i));
                }
            }

            assertThat(QuorumLoss.inspect(directory).committedIndex()).isGreaterThanOrEqualTo(WRITES);
            try (var files = Files.list(disk)) {
                assertThat(files).containsExactly(disk.resolve("quorlite.db"));
            }
        } finally {
            try (var files = Files.list(disk)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(disk);
        }
    }
}
