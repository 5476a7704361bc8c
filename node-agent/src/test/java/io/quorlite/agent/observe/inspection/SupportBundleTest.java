package io.quorlite.agent.observe.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@RealTime
class SupportBundleTest {
    private static final Instant TIME = Instant.parse("2026-12-22T21:00:00Z");

    @TempDir
    Path folder;

    private String tar(String... arguments) throws Exception {
        Process tar = new ProcessBuilder(arguments)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(tar.getInputStream().readAllBytes());
        assertThat(tar.waitFor()).as(said).isZero();
        return said;
    }

    @Test
    void archiveContainsFilesAndReasonsForMissingOnes() throws Exception {
        SupportBundle bundle = new SupportBundle();
        bundle.add("long.txt", () -> "ü".repeat(5_000));
        bundle.add("empty.txt", () -> "");
        bundle.add("status.json", () -> {
            throw new IOException("it does not run");
        });
        try (OutputStream out = Files.newOutputStream(folder.resolve("b.tar.gz"))) {
            bundle.writeTo(out, "b", TIME);
        }

        assertThat(tar("tar", "-tvzf", "b.tar.gz").lines()).hasSize(3).allMatch(line -> line.startsWith("-rw-------"));
        tar("tar", "-xzf", "b.tar.gz");

        assertThat(folder.resolve("b/long.txt")).content().isEqualTo("ü".repeat(5_000));
        assertThat(folder.resolve("b/empty.txt")).isEmptyFile();
        assertThat(folder.resolve("b/README.txt"))
                .content()
                .contains(
                        "2026-12-22T21:00:00Z", "long.txt\n", "status.json could not be collected: it does not run\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "join nat1_AEGxy-_7Qk now|join [redacted] now",
                "join n1:2382/k3x9q2.c2VjcmV0-_/sha256:3f1c now|join n1:2382/k3x9q2.[redacted]/sha256:3f1c now",
                "-----BEGIN EC PRIVATE KEY-----\\nMHcCAQ+/=\\n-----END EC PRIVATE KEY----- x|[redacted] x",
                "-----BEGIN PRIVATE KEY-----MHcCAQ|[redacted]",
                "PASSWORD=hunter2 user=me|PASSWORD=[redacted] user=me",
                "{\"secret\": \"a b\", \"n\": 1}|{\"secret\": \"[redacted]\", \"n\": 1}",
                "{\"message\":\"{\\\"password\\\":\\\"a b\\\"}\"}|{\"message\":\"{\\\"password\\\":[redacted]}\"}",
                "Authorization: Bearer abc.d-e x|Authorization: [redacted] x",
                "etcdctl --password hunter2 get a|etcdctl --password [redacted] get a",
                "at http://me:hunter2@host:4318/|at http://me:[redacted]@host:4318/",
                "restore --passphrase-file pass|restore --passphrase-file pass",
                "no secrets: all is well|no secrets: all is well"
            })
    void redactsSecrets(String text, String left) {
        assertThat(Redaction.of(text)).isEqualTo(left);
    }

    @Test
    void logTailStartsAtLineBoundary() throws Exception {
        Path log = Files.writeString(folder.resolve("node.log"), "first\nsecond\nthird\n");

        assertThat(DirectoryFacts.tail(log, 100)).isEqualTo("first\nsecond\nthird\n");
        assertThat(DirectoryFacts.tail(log, 9)).isEqualTo("third\n");
    }

    @Test
    void listsFilesWhileDirectoriesAreCreatedAndDeleted() throws Exception {
        Files.writeString(folder.resolve("there"), "");
        AtomicBoolean over = new AtomicBoolean();
        CompletableFuture<Void> node = CompletableFuture.runAsync(() -> {
            Path staging = folder.resolve("staging");
            while (!over.get()) {
                assertThat(staging.toFile().mkdir()).isTrue();
                assertThat(staging.toFile().delete()).isTrue();
            }
        });
        try {
            for (int i = 0; i < 5_000; i++) {
                assertThat(new DirectoryFacts(new DataFolder(folder)).files()).contains("/there\n");
            }
        } finally {
            over.set(true);
            node.join();
        }
    }

    @Test
    void listsKeyFilesWithoutReadingThem() throws Exception {
        Files.createDirectories(folder.resolve("pki"));
        Files.writeString(folder.resolve("pki/node.key"), "12345");
        Files.writeString(folder.resolve("pki/broken.crt"), "none");
        DirectoryFacts facts = new DirectoryFacts(new DataFolder(folder));

        assertThat(facts.files()).containsPattern(" 5 \\S+Z .*/pki/node.key\n").doesNotContain("12345");
        assertThat(facts.certificates())
                .startsWith("broken.crt\n    cannot be read: ")
                .doesNotContain("node.key");
    }
}
