package io.quorlite.internal.storage.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseFilesTest {
    @TempDir
    Path directory;

    /** An operator may mount the database directory separately from the staging directory. */
    @Test
    void replacesDatabaseWithCopyFromAnotherFileSystem() throws IOException {
        Path memory = Path.of("/dev/shm");
        assumeTrue(Files.isWritable(memory) && !Files.getFileStore(memory).equals(Files.getFileStore(directory)));
        Path file = Files.writeString(directory.resolve("file.db"), "old");
        Files.writeString(directory.resolve("file.db-wal"), "of the old");
        Path copy = Files.createTempFile(memory, "quorlite", ".copy");
        try {
            Files.writeString(copy, "new");

            DatabaseFiles.replace(copy, file);

            assertThat(file).hasContent("new");
            assertThat(copy).doesNotExist();
            assertThat(directory).isDirectoryNotContaining(each -> !each.equals(file));
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    @Test
    void partialCopyIsDeletedAtNextStart() throws IOException {
        Path file = Files.writeString(directory.resolve("file.db"), "old");
        Files.writeString(directory.resolve("file.db.coming"), "ne");

        DatabaseFiles.finishInstall(file);

        assertThat(directory).isDirectoryNotContaining(each -> !each.equals(file));
        assertThat(file).hasContent("old");
    }
}
