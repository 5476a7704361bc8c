package io.quorlite.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The ways in which a disk corrupts a file. The position is chosen among the bytes that are not zero, because logs and
 * pages are mostly empty.
 */
public enum FileDamage {
    FLIPPED_BIT,
    ZEROED_BLOCK,
    TRUNCATION,
    DELETION;

    private static final int BLOCK_BYTES = 4096;

    /** Corrupts {@code file}, and returns a description. */
    public String applyTo(Path file, RandomGenerator random) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int[] used =
                IntStream.range(0, bytes.length).filter(at -> bytes[at] != 0).toArray();
        // One case in four hits the file's header.
        int at = used.length == 0
                ? 0
                : used[random.nextInt(random.nextInt(4) == 0 ? Math.min(used.length, 40) : used.length)];
        if (this == FLIPPED_BIT && bytes.length > 0) {
            bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        } else if (this == ZEROED_BLOCK) {
            int block = at - at % BLOCK_BYTES;
            Arrays.fill(bytes, block, Math.min(bytes.length, block + BLOCK_BYTES), (byte) 0);
        }
        if (this == DELETION) {
            Files.delete(file);
        } else {
            Files.write(file, this == TRUNCATION ? Arrays.copyOf(bytes, at) : bytes);
        }
        return this + " at " + at + " of " + bytes.length + " in " + file.getFileName();
    }

    /** Replaces every occurrence of a text in a file, including stale copies, with a text of the same length. */
    public static void replace(Path file, String text, String corrupt) throws IOException {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        if (!content.contains(text)) {
            throw new AssertionError(file + " does not contain " + text);
        }
        Files.writeString(file, content.replace(text, corrupt), StandardCharsets.ISO_8859_1, StandardOpenOption.WRITE);
    }

    /** Returns the files below a directory by kind: the relative path, with N in place of each number. */
    public static SortedMap<String, List<Path>> kinds(Path directory) throws IOException {
        return Directories.files(directory).stream()
                .sorted()
                .collect(Collectors.groupingBy(
                        file -> directory.relativize(file).toString().replaceAll("[0-9a-f]{8,}|\\d+", "N"),
                        TreeMap::new,
                        Collectors.toList()));
    }
}
