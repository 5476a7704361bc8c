package io.quorlite.internal.raft.snapshot;

import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.state.Crc;
import io.quorlite.internal.raft.state.PeerResponse;
import io.quorlite.internal.raft.transport.PeerKinds;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The RPCs with which a member downloads another member's snapshot. Sizes are in bytes.
 *
 * <pre>
 * OPEN    minimum index (8)                       -> snapshot ID (8) length (8) CRC-32C of the file (4)
 *                                                    applied index (8) members (rest);
 *                                                    empty if the snapshot is still being created: retry
 * LIVE    as OPEN, but the sender does not verify the snapshot, and the CRC of the file is 0
 * READ    snapshot ID (8) offset (8) length (4)   -> CRC-32C of the chunk (4) chunk (rest)
 * DONE    snapshot ID (8)                         -> empty
 * HASHES  snapshot ID (8) offset (8) length (4)   -> the {@link BlockHashes} of that range
 * </pre>
 *
 * Responses are wrapped in a {@link PeerResponse}.
 */
public final class SnapshotMessages {
    public static final int OPEN = PeerKinds.SNAPSHOT_FIRST;
    public static final int READ = PeerKinds.SNAPSHOT_FIRST + 1;
    static final int DONE = PeerKinds.SNAPSHOT_FIRST + 2;
    static final int HASHES = PeerKinds.SNAPSHOT_FIRST + 3;
    public static final int LIVE = PeerKinds.SNAPSHOT_FIRST + 4;

    static final int CHUNK_BYTES_MAX = 1 << 20;
    /** The maximum number of bytes that the sender hashes for one HASHES request. */
    static final int HASHED_BYTES_MAX = 16 << 20;

    private static final int CRC_BYTES = 4;
    private static final int OPENED_BYTES = 28; // an OPEN response without the members

    private SnapshotMessages() {}

    /**
     * The sender's response to a request to open a snapshot, which describes a snapshot that is ready to be downloaded.
     *
     * @param appliedIndex the last log entry in the snapshot
     * @param members the encoded {@link MemberRegistry} as of that entry or later
     */
    @SuppressWarnings("ArrayRecordComponent") // equals() is never called
    record Opened(long snapshotId, long length, int crc, long appliedIndex, byte[] members) {
        byte[] encode() {
            return ByteBuffer.allocate(OPENED_BYTES + members.length)
                    .putLong(snapshotId)
                    .putLong(length)
                    .putInt(crc)
                    .putLong(appliedIndex)
                    .put(members)
                    .array();
        }

        static Opened decode(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            long snapshotId = in.getLong();
            long length = in.getLong();
            int crc = in.getInt();
            long appliedIndex = in.getLong();
            byte[] members = new byte[in.remaining()];
            in.get(members);
            return new Opened(snapshotId, length, crc, appliedIndex, members);
        }
    }

    /** Encodes a READ or HASHES request for a range of a snapshot. */
    static byte[] rangeRequest(long snapshotId, long offset, int length) {
        return ByteBuffer.allocate(20)
                .putLong(snapshotId)
                .putLong(offset)
                .putInt(length)
                .array();
    }

    static byte[] longRequest(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    /** Returns the size of the whole response to a READ request for {@code length} bytes. */
    static int chunkResponseBytes(int length) {
        return PeerResponse.HEADER_BYTES + CRC_BYTES + length;
    }

    /** Fills {@code response}, of {@link #chunkResponseBytes} bytes, with the whole response to a READ request. */
    static void writeChunk(byte[] response, SnapshotBytes content, long offset) throws IOException {
        int dataAt = chunkResponseBytes(0);
        content.read(ByteBuffer.wrap(response).position(dataAt), offset);
        PeerResponse.beginDone(ByteBuffer.wrap(response)).putInt(Crc.of(response, dataAt, response.length - dataAt));
    }

    /** Returns the data of a successful response to a READ request, or null if the checksum does not match. */
    static @Nullable ByteBuffer checkedChunk(PeerResponse response) {
        ByteBuffer in = response.valueBuffer();
        if (in.remaining() < CRC_BYTES) {
            return null;
        }
        int crc = in.getInt();
        return crc == Crc.of(in.array(), in.position(), in.remaining()) ? in : null;
    }
}
