package io.quorlite.node.internal.data.backup.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.data.backup.targets.BackupTarget.StoredObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class DirectoryTargetTest extends TargetContract {
    @Override
    BackupTarget open() throws IOException {
        return new DirectoryTarget(Files.createDirectory(temporary.resolve("share")));
    }

    @Test
    void aMissingDirectoryIsAnErrorAndIsNotCreated() throws IOException {
        Path missing = temporary.resolve("unmounted");
        try (BackupTarget target = new DirectoryTarget(missing)) {
            List<ThrowingCallable> calls = List.of(
                    () -> target.list(""),
                    () -> target.list("log/"),
                    () -> target.open("a"),
                    () -> target.find("a"),
                    () -> target.put("log/a", file(random(1))),
                    () -> target.putIfAbsent("a", random(1)),
                    () -> target.delete(List.of("a")),
                    () -> target.discardUnfinished("", Instant.now()));
            for (ThrowingCallable call : calls) {
                assertThatThrownBy(call)
                        .isInstanceOf(TargetException.class)
                        .hasMessage("the backup directory " + missing + " does not exist; mount or create it");
            }
        }
        assertThat(missing).doesNotExist();
    }

    @Test
    void filesAndFoldersAreOwnerOnly() throws IOException {
        try (BackupTarget target = open()) {
            target.put("log/a", file(random(1)));
            assertThat(target.putIfAbsent("log/b", random(1))).isTrue();

            assertThat(Files.getPosixFilePermissions(Path.of(target.location("log"))))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
            for (String name : List.of("log/a", "log/b")) {
                assertThat(Files.getPosixFilePermissions(Path.of(target.location(name))))
                        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            }
            assertThat(Path.of(target.location("log")).toFile().list()).containsExactlyInAnyOrder("a", "b");
        }
    }

    @Test
    void hidesUnfinishedUploadsAndDiscardsOnlyTheOldOnes() throws IOException {
        try (BackupTarget target = open()) {
            target.put("log/a", file(random(1)));
            Path old = Files.createFile(Path.of(target.location("log/b.1.upload")));
            Path other = Files.createFile(Path.of(target.location("c.1.upload")));
            Path recent = Files.createFile(Path.of(target.location("log/d.1.upload")));
            for (Path file : List.of(old, other, Path.of(target.location("log/a")))) {
                Files.setLastModifiedTime(file, FileTime.from(Instant.EPOCH));
            }
            assertThat(target.list("log/")).extracting(StoredObject::name).containsExactly("log/a");

            target.discardUnfinished("log/", Instant.EPOCH.plusSeconds(60));

            assertThat(old).doesNotExist();
            assertThat(List.of(other, recent, Path.of(target.location("log/a"))))
                    .allMatch(Files::exists);
        }
    }
}
