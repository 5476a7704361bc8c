package io.quorlite.internal.raft.membership;

import io.quorlite.internal.raft.state.Crc;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.replication.CorruptLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * The encoding and the file of a member's {@link Incarnations}. Stateless.
 *
 * <pre>
 * list                 per member: member ID (8) incarnation ID (8)
 * file "incarnations"  version = 1 (4) | list | CRC-32C of both (4)
 * </pre>
 */
final class IncarnationFile {
    private static final int VERSION = 1;
    private static final int PAIR_BYTES = 2 * Long.BYTES;

    private IncarnationFile() {}

    static byte[] encode(Map<Long, Long> incarnations) {
        ByteBuffer out = ByteBuffer.allocate(incarnations.size() * PAIR_BYTES);
        incarnations.forEach((memberId, incarnation) -> out.putLong(memberId).putLong(incarnation));
        return out.array();
    }

    /** Decodes a list. Ignores an incomplete pair at the end. */
    static Map<Long, Long> decode(ByteBuffer in) {
        Map<Long, Long> incarnations = new TreeMap<>();
        while (in.remaining() >= PAIR_BYTES) {
            incarnations.put(in.getLong(), in.getLong());
        }
        return incarnations;
    }

    /**
     * Returns the incarnation IDs in {@code file}, or an empty map if the file does not exist.
     *
     * @throws CorruptLogException if the file is corrupt or has an unknown format
     */
    static Map<Long, Long> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return new TreeMap<>();
        }
        byte[] bytes = Files.readAllBytes(file);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int length = bytes.length - Integer.BYTES;
        if (length < Integer.BYTES || in.getInt(length) != Crc.of(bytes, 0, length)) {
            throw new CorruptLogException(
                    "the incarnation IDs in " + file + " are corrupt: their checksum does not match");
        }
        int version = in.limit(length).getInt();
        if (version != VERSION) {
            throw new CorruptLogException(file + " has the unsupported format version " + version
                    + "; this release supports version " + VERSION);
        }
        return decode(in);
    }

    /** Durably replaces {@code file}. */
    static void write(Path file, Map<Long, Long> incarnations) throws IOException {
        byte[] list = encode(incarnations);
        ByteBuffer out = ByteBuffer.allocate(list.length + 2 * Integer.BYTES)
                .putInt(VERSION)
                .put(list);
        DurableFile.replace(
                file, out.putInt(Crc.of(out.array(), 0, out.position())).array());
    }
}
