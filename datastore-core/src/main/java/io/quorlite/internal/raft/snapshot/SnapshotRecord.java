package io.quorlite.internal.raft.snapshot;

import io.quorlite.internal.raft.state.Crc;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.sofajraft.entity.RaftOutter.SnapshotMeta;
import io.quorlite.sofajraft.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the file with the Raft snapshot's metadata (the snapshot record): the index up to which the database
 * is durable, that entry's term, and the membership. The file holds no data, because the database itself is the
 * snapshot.
 *
 * <pre>
 * file "snapshot": magic "QLSN" (4) | version = 1 (4) | length (4)
 *                  | SOFAJRaft's SnapshotMeta, protobuf (length) | CRC-32C of all preceding bytes (4)
 * </pre>
 */
public final class SnapshotRecord {
    private static final int MAGIC = 0x514C534E;
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 12;
    private static final int CRC_BYTES = 4;

    static {
        // Suppress protobuf's warnings on standard error about SOFAJRaft's messages, which an old protoc generated. The
        // risk is acceptable, because only authenticated members exchange them. This is the first class to parse such a
        // message.
        String quiet = "io.quorlite.sofajraft.protobuf.use_unsafe_pre22_gencode";
        if (System.getProperty(quiet) == null) {
            System.setProperty(quiet, "true");
        }
    }

    private SnapshotRecord() {}

    public static void write(Path file, SnapshotMeta meta) throws IOException {
        byte[] body = meta.toByteArray();
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + body.length + CRC_BYTES);
        bytes.putInt(MAGIC).putInt(VERSION).putInt(body.length).put(body);
        bytes.putInt(Crc.of(bytes.array(), 0, HEADER_BYTES + body.length));
        DurableFile.replace(file, bytes.array());
    }

    /**
     * Reads the Raft snapshot's metadata (index, term and membership) from {@code file}, or returns null if the file
     * does not exist.
     */
    public static @Nullable SnapshotMeta read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return null;
        }
        byte[] bytes = Files.readAllBytes(file);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES + CRC_BYTES
                || in.getInt() != MAGIC
                || in.getInt() != VERSION
                || in.getInt() != bytes.length - HEADER_BYTES - CRC_BYTES) {
            throw new CorruptLogException(
                    "not a snapshot record (Raft snapshot metadata) of version " + VERSION + ": " + file);
        }
        if (in.getInt(bytes.length - CRC_BYTES) != Crc.of(bytes, 0, bytes.length - CRC_BYTES)) {
            throw new CorruptLogException("the snapshot record " + file + " (Raft snapshot metadata) is corrupt: its"
                    + " checksum does not match");
        }
        try {
            return SnapshotMeta.parseFrom(Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length - CRC_BYTES));
        } catch (InvalidProtocolBufferException e) {
            throw new CorruptLogException(
                    "cannot parse the snapshot record (Raft snapshot metadata) " + file + ": " + e.getMessage());
        }
    }
}
