package io.quorlite.internal.etcdformat.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BoltCheckTest {
    private static final int PAGE_SIZE = 4096;

    @TempDir
    Path directory;

    private Path file;
    private byte[] intact;

    @BeforeEach
    void writeTwoBuckets() throws IOException {
        file = Files.createFile(directory.resolve("db"));
        try (BoltWriter writer = BoltWriter.open(file)) {
            for (String bucket : List.of("first", "second")) {
                writer.begin(bucket);
                for (int i = 0; i < 300; i++) {
                    writer.put(ByteBuffer.allocate(Integer.BYTES).putInt(i).array(), new byte[100]);
                }
            }
            writer.finish();
        }
        intact = Files.readAllBytes(file);
    }

    @Test
    void acceptsAnIntactFile() {
        assertThatCode(() -> BoltCheck.check(file)).doesNotThrowAnyException();
    }

    @Test
    void detectsEveryZeroedPage() throws IOException {
        assertThat(pages(BoltPage.LEAF)).hasSizeGreaterThan(10);
        for (int kind : new int[] {BoltPage.LEAF, BoltPage.BRANCH}) {
            for (int start : pages(kind)) {
                byte[] changed = intact.clone();
                Arrays.fill(changed, start, start + PAGE_SIZE, (byte) 0);
                assertCorrupt(changed, "corrupt header");
            }
        }
    }

    @Test
    void detectsAPageThatTwoBucketsShare() throws IOException {
        List<Integer> branches = pages(BoltPage.BRANCH);
        int firstChild = BoltPage.HEADER_LENGTH + 8;
        byte[] changed = intact.clone();
        System.arraycopy(intact, branches.get(0) + firstChild, changed, branches.get(1) + firstChild, Long.BYTES);

        assertCorrupt(changed, "referenced twice");
    }

    @Test
    void detectsAPageWithTheKeysOfAnotherPage() throws IOException {
        List<Integer> leaves = pages(BoltPage.LEAF);
        assertCorrupt(withContentOf(leaves.get(0), leaves.get(1)), "below the range");
        assertCorrupt(withContentOf(leaves.get(2), leaves.get(1)), "above the range");
    }

    @Test
    void detectsAnEmptiedLeafAndTruncation() throws IOException {
        byte[] changed = intact.clone();
        ByteBuffer.wrap(changed).putShort(pages(BoltPage.LEAF).get(1) + 10, (short) 0);

        assertCorrupt(changed, "is empty");
        assertCorrupt(Arrays.copyOf(intact, intact.length - PAGE_SIZE), "truncated");
    }

    /** Returns the file with everything but the ID of the page at {@code to} replaced. */
    private byte[] withContentOf(int from, int to) {
        byte[] changed = intact.clone();
        System.arraycopy(intact, from + Long.BYTES, changed, to + Long.BYTES, PAGE_SIZE - Long.BYTES);
        return changed;
    }

    /** Returns the offsets of the pages of one kind. */
    private List<Integer> pages(int kind) {
        ByteBuffer bytes = ByteBuffer.wrap(intact).order(ByteOrder.LITTLE_ENDIAN);
        return IntStream.range(2, intact.length / PAGE_SIZE)
                .filter(id -> bytes.getLong(id * PAGE_SIZE) == id && bytes.getShort(id * PAGE_SIZE + 8) == kind)
                .mapToObj(id -> id * PAGE_SIZE)
                .toList();
    }

    private void assertCorrupt(byte[] content, String message) throws IOException {
        Files.write(file, content);
        assertThatThrownBy(() -> BoltCheck.check(file))
                .isInstanceOf(CorruptBoltException.class)
                .hasMessageContaining(message);
    }
}
