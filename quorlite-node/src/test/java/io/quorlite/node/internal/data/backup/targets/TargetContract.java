package io.quorlite.node.internal.data.backup.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.data.backup.targets.BackupTarget.StoredObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The behaviour that every {@link BackupTarget} has. */
abstract class TargetContract {
    @TempDir
    Path temporary;

    /** Opens a new, empty target. */
    abstract BackupTarget open() throws IOException;

    Path file(byte[] content) throws IOException {
        return Files.write(Files.createTempFile(temporary, "content", ""), content);
    }

    static byte[] random(int bytes) {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        return content;
    }

    static byte[] read(BackupTarget target, String name) throws IOException {
        try (InputStream in = target.open(name)) {
            return in.readAllBytes();
        }
    }

    @Test
    void storesReplacesAndReadsObjects() throws IOException {
        try (BackupTarget target = open()) {
            for (int bytes : new int[] {100_000, 0, 7}) {
                String name = "a/b/Monday 1+1=2 100%.db";
                target.put(name, file(random(bytes)));

                assertThat(read(target, name)).isEqualTo(random(bytes));
                assertThat(target.readStart(name, 10)).isEqualTo(Arrays.copyOf(random(bytes), Math.min(10, bytes)));
                assertThat(target.find(name).map(StoredObject::bytes)).contains((long) bytes);
                assertThat(target.list("a/b/")).extracting(StoredObject::name).containsExactly(name);
            }
        }
    }

    @Test
    void listsOneFolderSortedByName() throws IOException {
        try (BackupTarget target = open()) {
            assertThat(target.list("")).isEmpty();
            for (String name : List.of("e", "b", "log/2", "a", "d", "log/1", "log/deep/3", "c", "logs")) {
                target.put(name, file(random(3)));
            }

            assertThat(target.list("")).extracting(StoredObject::name).containsExactly("a", "b", "c", "d", "e", "logs");
            assertThat(target.list("log/")).extracting(StoredObject::name).containsExactly("log/1", "log/2");
            assertThat(target.list("none/")).isEmpty();
            assertThat(target.find("log")).isEmpty();
        }
    }

    @Test
    void reportsAMissingObjectAndIgnoresItOnDelete() throws IOException {
        try (BackupTarget target = open()) {
            for (String name : List.of("a", "b", "c", "d")) {
                target.put(name, file(random(3)));
            }
            target.delete(List.of("a", "missing", "c"));
            target.delete(List.of("d"));
            target.delete(List.of("missing"));

            assertThat(target.list("")).extracting(StoredObject::name).containsExactly("b");
            assertThat(target.find("a")).isEmpty();
            assertThatThrownBy(() -> target.open("a")).isInstanceOf(NoSuchFileException.class);
        }
    }

    @Test
    void onlyOneOfSeveralWritersCreatesAnObject() throws Exception {
        ExecutorService writers = Executors.newFixedThreadPool(4);
        try (BackupTarget target = open()) {
            List<Callable<Boolean>> calls = IntStream.rangeClosed(1, 4)
                    .<Callable<Boolean>>mapToObj(writer -> () -> target.putIfAbsent("x/owner", random(writer)))
                    .toList();
            List<Boolean> created = new ArrayList<>();
            for (Future<Boolean> result : writers.invokeAll(calls)) {
                created.add(result.get());
            }

            assertThat(created).containsOnlyOnce(true);
            assertThat(target.putIfAbsent("x/owner", random(9))).isFalse();
            assertThat(read(target, "x/owner")).isEqualTo(random(created.indexOf(true) + 1));
        } finally {
            writers.shutdownNow();
        }
    }

    @Test
    void rejectsNamesOutsideTheTargetAndCallsAfterClose() throws IOException {
        BackupTarget target = open();
        for (String name : List.of("../x", "/x", "a//b", "")) {
            assertThatThrownBy(() -> target.putIfAbsent(name, random(1))).isInstanceOf(IllegalArgumentException.class);
        }
        target.close();

        assertThatThrownBy(() -> target.list(""))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("closed");
    }

    @Test
    void listsPagesAfterANameAndListsFolders() throws Exception {
        try (BackupTarget target = open()) {
            for (String name : List.of("s/1-a", "s/2-a", "s/2-b", "s/3-a", "s/4-a", "t/2/x", "t/10/y/z")) {
                assertThat(target.putIfAbsent(name, new byte[] {1})).isTrue();
            }

            assertThat(target.list("s/", "s/1~", 3))
                    .extracting(BackupTarget.StoredObject::name)
                    .containsExactly("s/2-a", "s/2-b", "s/3-a");
            assertThat(target.list("s/", "s/3-a", 3))
                    .extracting(BackupTarget.StoredObject::name)
                    .containsExactly("s/4-a");
            assertThat(target.folders("t/")).containsExactly("t/10/", "t/2/");
            assertThat(target.folders("missing/")).isEmpty();
        }
    }
}
