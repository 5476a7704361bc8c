package io.quorlite.internal.etcdformat.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that written files can be read back, and that corruption never causes an endless read. The shim's tests read
 * such files with bbolt itself.
 */
@Timeout(60)
class BoltFileTest {
    private static final int PAGE_SIZE = 4096;

    @TempDir
    Path temp;

    private Path file;

    @BeforeEach
    void make() throws IOException {
        file = Files.createFile(temp.resolve("db"));
    }

    @ParameterizedTest
    @ValueSource(ints = {512, 4096, 16_384, 65_536})
    void readsBackWrittenEntries(int pageSize) throws Exception {
        Map<String, Integer> entries = new TreeMap<>();
        for (int i = 0; i < 3_000; i++) {
            entries.put(String.format("key-%05d", i), i % 100 == 0 ? i * 10 : i % 50);
        }

        write(entries, pageSize);

        assertThat(read("entries")).isEqualTo(entries);
        assertThat(read("empty")).isEmpty();
        try (BoltFile read = BoltFile.open(file)) {
            assertThat(read.length()).isEqualTo(Files.size(file)).isPositive();
            assertThat(read.visit("missing", (key, value) -> {})).isFalse();
        }
        assertThat(BoltFile.isBoltFile(Arrays.copyOf(Files.readAllBytes(file), BoltFile.HEAD_LENGTH)))
                .isTrue();
    }

    private void write(Map<String, Integer> entries, int pageSize) throws IOException {
        try (BoltWriter writer = BoltWriter.open(file, pageSize)) {
            writer.begin("empty");
            writer.begin("entries");
            for (Map.Entry<String, Integer> entry : entries.entrySet()) {
                writer.put(entry.getKey().getBytes(StandardCharsets.UTF_8), new byte[entry.getValue()]);
            }
            writer.finish();
        }
    }

    private Map<String, Integer> read(String bucket) throws IOException {
        Map<String, Integer> found = new TreeMap<>();
        try (BoltFile read = BoltFile.open(file)) {
            assertThat(read.visit(bucket, (key, value) -> {
                        found.put(new String(key, StandardCharsets.UTF_8), value.length);
                    }))
                    .isTrue();
        }
        return found;
    }

    /** bbolt writes the two meta pages alternately, so that one is intact after any crash. */
    @Test
    void toleratesOneCorruptMetaPage() throws Exception {
        write(Map.of("a", 1), 16_384);
        for (int meta = 0; meta < 2; meta++) {
            byte[] whole = Files.readAllBytes(file);
            byte[] damaged = whole.clone();
            damaged[meta * 16_384 + 40] ^= 1;
            Files.write(file, damaged);

            assertThat(read("entries")).hasSize(1);

            Files.write(file, whole);
        }
    }

    @Test
    void rejectsTruncatedFile() throws Exception {
        write(new TreeMap<>(Map.of("a", 100, "b", 10_000)), PAGE_SIZE);
        byte[] whole = Files.readAllBytes(file);
        for (int length : new int[] {0, 10, 100, PAGE_SIZE, 3 * PAGE_SIZE, whole.length - 1}) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> read("entries")).isInstanceOf(CorruptBoltException.class);
        }
    }

    @Test
    void rejectsCyclicOrOutOfRangeBranchPointers() throws Exception {
        Map<String, Integer> entries = new TreeMap<>();
        for (int i = 0; i < 1_000; i++) {
            entries.put(String.format("key-%05d", i), 100);
        }
        write(entries, PAGE_SIZE);
        byte[] whole = Files.readAllBytes(file);
        int branch = firstBranch(whole);
        for (long target : new long[] {branch / PAGE_SIZE, 0, 1, -1, Long.MAX_VALUE, 1_000_000}) {
            byte[] damaged = whole.clone();
            little(damaged).putLong(branch + BoltPage.HEADER_LENGTH + 8, target);
            Files.write(file, damaged);
            assertThatThrownBy(() -> read("entries"))
                    .as("pointing to %d", target)
                    .isInstanceOf(CorruptBoltException.class);
        }
    }

    private static int firstBranch(byte[] content) {
        for (int page = 2 * PAGE_SIZE; page < content.length; page += PAGE_SIZE) {
            if (little(content).getLong(page) == page / PAGE_SIZE
                    && little(content).getShort(page + 8) == BoltPage.BRANCH) {
                return page;
            }
        }
        throw new AssertionError("there is no branch");
    }

    private static ByteBuffer little(byte[] content) {
        return ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * A randomly corrupted file must be read to its end or rejected with a {@code CorruptBoltException}, in bounded
     * time.
     */
    @Test
    void randomCorruptionNeverHangsOrThrowsUnexpectedException() throws Exception {
        Map<String, Integer> entries = new TreeMap<>();
        for (int i = 0; i < 300; i++) {
            entries.put(String.format("key-%05d", i), i % 60 == 0 ? 9_000 : 20);
        }
        write(entries, PAGE_SIZE);
        byte[] whole = Files.readAllBytes(file);
        Random random = new Random(21);
        int refused = 0;
        for (int round = 0; round < 500; round++) {
            byte[] damaged = whole.clone();
            int page = random.nextInt(whole.length / PAGE_SIZE) * PAGE_SIZE;
            for (int change = 0; change < 3; change++) {
                damaged[page + random.nextInt(200)] = (byte) random.nextInt();
            }
            Files.write(file, damaged);
            try (BoltFile read = BoltFile.open(file)) {
                read.visit("entries", (key, value) -> {});
            } catch (CorruptBoltException expected) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(50);
    }
}
