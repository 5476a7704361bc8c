package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundBuffer;

/**
 * Distinguishes a dead peer from an idle one. It is checked periodically: after one interval (tick) without data it
 * requests a ping, and after several more it declares the peer dead. Confined to the connection's event loop.
 *
 * <p>It counts ticks, not time. After a pause of this process the loop first reads the data that has arrived, so the
 * pause counts as one tick without data and does not time out all peers.
 *
 * <p>A ping queues behind all previously written data. A peer with a large backlog therefore gets more time, and the
 * count restarts whenever the socket accepts more data. Otherwise a frame that is slow to transfer would break the
 * connection every time it is sent.
 */
final class PeerKeepAlive {
    /**
     * The number of bytes that even a slow peer is expected to read per keep-alive interval. Each such amount sent
     * since the peer last responded extends its timeout by one interval.
     */
    private static final int BYTES_PER_TICK = 512 << 10;

    enum Verdict {
        FINE,
        ASK,
        GONE
    }

    private final Channel channel;
    private final boolean sendsPings;
    private final int silentTicksMax;
    private boolean received;
    private boolean pinged;
    private int silentTicks;
    private long flushedAtLastReceive;
    private long unwrittenAtLastTick;

    /**
     * Creates the keep-alive check of one connection.
     *
     * @param sendsPings whether to ping an idle peer, or only to wait for data from it
     */
    PeerKeepAlive(Channel channel, boolean sendsPings, int silentTicksMax) {
        this.channel = channel;
        this.sendsPings = sendsPings;
        this.silentTicksMax = silentTicksMax;
    }

    void received() {
        received = true;
    }

    /**
     * Decides, from the traffic since the last call, whether the peer is fine, must be pinged, or is dead. Called once
     * per keep-alive interval.
     *
     * @param flushedBytes the total size of the frames completely written to the socket
     */
    Verdict tick(long flushedBytes) {
        long unwritten = unwritten();
        boolean writing = unwritten != unwrittenAtLastTick;
        unwrittenAtLastTick = unwritten;
        if (received) {
            received = false;
            pinged = false;
            silentTicks = 0;
            flushedAtLastReceive = flushedBytes;
            return Verdict.FINE;
        }
        if (sendsPings && !pinged) {
            pinged = true;
            return Verdict.ASK;
        }
        if (writing) {
            silentTicks = 0;
            return Verdict.FINE;
        }
        silentTicks++;
        long grantedTicks = (flushedBytes - flushedAtLastReceive) / BYTES_PER_TICK;
        return silentTicks >= silentTicksMax + grantedTicks ? Verdict.GONE : Verdict.FINE;
    }

    /** Returns a number that changes whenever the socket accepts bytes or new bytes are queued. */
    private long unwritten() {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        if (buffer == null) {
            return 0;
        }
        long rest = buffer.current() instanceof ByteBuf head ? head.readableBytes() : 0;
        return buffer.totalPendingWriteBytes() + rest;
    }
}
