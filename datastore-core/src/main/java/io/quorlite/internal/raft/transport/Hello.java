package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.Nullable;

/**
 * The handshake message: the first message in each direction of a peer connection. Its fixed part must keep this layout
 * in all future protocol versions.
 *
 * @param status {@link #BASIC}, {@link #EXTENDED}, {@link #REFUSED}, {@link #REMOVED} or {@link #INVITED}; only the
 *     accepting side sends the last three
 * @param toMemberId 0 in a {@link PeerProbe}
 */
record Hello(int version, int status, long clusterId, long fromMemberId, long toMemberId) {
    static final int BYTES = 32;
    static final int MAGIC = 0x514C5250; // "QLRP"
    static final int VERSION = 1;
    /** The status of a probe, and of a member without the extensions of {@link #EXTENDED}, which is rejected. */
    static final int BASIC = 0;

    static final int REFUSED = 1;
    static final int REMOVED = 2;

    /**
     * The handshake status with which a member announces two protocol extensions: it exchanges incarnation IDs (which
     * identify the members' Raft directories), and it reassembles fragmented frames.
     */
    static final int EXTENDED = 3;

    /** A refusal that asks an initial member without data to join the sender's cluster instead of founding its own. */
    static final int INVITED = 4;

    /** The recipient that a member names in its response to a probe. Members before release 0.7 name 0. */
    static final long KNOWS_FLOOR = 1;

    static final int REASON_BYTES_MAX = 1024;

    static String tooOld(long memberId) {
        return OlderPeers.problem("member " + MemberIds.text(memberId));
    }

    /** Returns a message that every release rejects with its cluster ID. */
    static Hello probe(long clusterId) {
        return new Hello(VERSION, BASIC, clusterId, 0, 0);
    }

    void write(ByteBuf out) {
        out.writeInt(MAGIC).writeShort(version).writeShort(status);
        out.writeLong(clusterId).writeLong(fromMemberId).writeLong(toMemberId);
    }

    /** Reads a handshake message whose magic number has already been checked. */
    static Hello read(ByteBuf in) {
        in.skipBytes(Integer.BYTES);
        return new Hello(in.readUnsignedShort(), in.readUnsignedShort(), in.readLong(), in.readLong(), in.readLong());
    }

    /** Returns whether the bytes received so far match the start of the magic number. */
    static boolean mayBegin(ByteBuf in) {
        int bytes = Math.min(in.readableBytes(), Integer.BYTES);
        for (int i = 0; i < bytes; i++) {
            if (in.getByte(in.readerIndex() + i) != (byte) (MAGIC >>> (24 - 8 * i))) {
                return false;
            }
        }
        return true;
    }

    /** Writes a byte array, preceded by its length in two bytes. */
    static ByteBuf writeBlock(ByteBuf out, byte[] block) {
        return out.writeShort(block.length).writeBytes(block);
    }

    /**
     * Reads a byte array that is preceded by its length in two bytes. Returns null and consumes nothing if the array
     * has not arrived completely.
     */
    static byte @Nullable [] readBlock(ByteBuf in) {
        if (in.readableBytes() < Short.BYTES
                || in.readableBytes() < Short.BYTES + in.getUnsignedShort(in.readerIndex())) {
            return null;
        }
        return ByteBufUtil.getBytes(in.readSlice(in.readUnsignedShort()));
    }
}
