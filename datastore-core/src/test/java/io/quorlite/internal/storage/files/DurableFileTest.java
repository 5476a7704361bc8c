package io.quorlite.internal.storage.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.JdkSensitive;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@JdkSensitive
class DurableFileTest {
    @TempDir
    Path directory;

    @Test
    void replacesWholeFileAndLeavesNoTemporaryFile() throws Exception {
        Path file = directory.resolve("file");
        DurableFile.replace(file, "a long first text");

        DurableFile.replace(file, "short");

        assertThat(file).hasContent("short");
        try (Stream<Path> all = Files.list(directory)) {
            assertThat(all).containsExactly(file);
        }
    }

    /** Reopening an existing temporary file for writing would keep its old permissions. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void doesNotInheritPermissionsOfLeftoverTemporaryFile() throws Exception {
        Path leftover = Files.writeString(directory.resolve("key.new"), "half");
        Files.setPosixFilePermissions(leftover, PosixFilePermissions.fromString("rw-rw-rw-"));

        DurableFile.replace(directory.resolve("key"), "secret", DurableFile.OWNER_ONLY);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("key"))))
                .isEqualTo(DurableFile.OWNER_ONLY);
    }
}
