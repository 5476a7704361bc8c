package io.quorlite.internal.storage.bundle;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes a {@link Bundle}'s table of contents: the name, length and checksum of each appended file.
 * Stateless.
 */
final class Directory {
    private Directory() {}

    /** Encodes the end of a bundle: the list of appended files, then the footer. */
    static ByteBuffer encode(long firstBytes, List<Part> parts) {
        int length = parts.stream()
                .mapToInt(part -> Bundle.PART_BYTES + name(part).length)
                .sum();
        ByteBuffer all = ByteBuffer.allocate(length + Bundle.FOOTER_BYTES);
        for (Part part : parts) {
            byte[] name = name(part);
            all.putShort((short) name.length).put(name).putLong(part.length()).putInt(part.crc());
        }
        byte[] directory = new byte[length];
        all.get(0, directory);
        return all.putInt(parts.size())
                .putLong(firstBytes)
                .putInt(length)
                .putInt(crc(directory, parts.size(), firstBytes))
                .putLong(Bundle.MAGIC)
                .flip();
    }

    private static byte[] name(Part part) {
        return part.name().getBytes(StandardCharsets.UTF_8);
    }

    static int crc(byte[] directory, int count, long firstBytes) {
        CRC32C crc = new CRC32C();
        crc.update(directory);
        crc.update(ByteBuffer.allocate(4 + 8 + 4)
                .putInt(count)
                .putLong(firstBytes)
                .putInt(directory.length)
                .flip());
        return (int) crc.getValue();
    }

    static List<Part> decode(ByteBuffer directory, int count) throws CorruptBundleException {
        try {
            List<Part> parts = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                byte[] name = new byte[directory.getShort() & 0xffff];
                directory.get(name);
                Part part = new Part(new String(name, StandardCharsets.UTF_8), directory.getLong(), directory.getInt());
                if (part.length() < 0) {
                    throw new CorruptBundleException("the file's list of SQL databases contains a negative size");
                }
                parts.add(part);
            }
            if (directory.hasRemaining()) {
                throw new CorruptBundleException("the file's list of SQL databases is longer than its footer states");
            }
            return parts;
        } catch (BufferUnderflowException e) {
            throw new CorruptBundleException("the file's list of SQL databases is shorter than its footer states");
        }
    }
}
