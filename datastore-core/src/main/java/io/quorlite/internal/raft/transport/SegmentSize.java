package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.unix.IntegerUnixChannelOption;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether to dial a peer with small TCP segments. On a path whose MTU is too small and that drops ICMP, a
 * connection works until it carries its first large packet, and then hangs. The maximum segment size is announced in
 * the SYN, so it applies in both directions. Not thread-safe.
 */
final class SegmentSize {
    /** A segment size that fits through common tunnels, and within IPv6's minimum MTU. */
    static final int SMALL_BYTES = 1_024;

    /** Linux's {@code TCP_MAXSEG}, which only the epoll transport can set. */
    static final ChannelOption<Integer> OPTION = new IntegerUnixChannelOption("TCP_MAXSEG", 6, 2);

    /**
     * If a handshake with small TCP segments takes longer than this, the segment size was evidently not the cause of
     * the earlier timeout.
     */
    private static final long PROMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final boolean supported;
    private boolean small;

    /** @param supported whether the transport can set {@link #OPTION} */
    SegmentSize(boolean supported) {
        this.supported = supported;
    }

    /** Records the address of the next attempt. No packet is too large for loopback, so a timeout there is a pause. */
    void dialing(InetAddress peer) {
        small &= !peer.isLoopbackAddress();
    }

    boolean isSmall() {
        return small;
    }

    /**
     * Records that a connection or its handshake has timed out. The next attempt switches from full to small TCP
     * segments, or back.
     */
    void hung() {
        small = !small && supported;
    }

    /** Records a failure that the packet size cannot explain, such as a failed connect. */
    void reset() {
        small = false;
    }

    /**
     * Returns whether to use a connection whose handshake took {@code nanos}. Returns false if the handshake was slow
     * even with small TCP segments. The earlier timeout then came from a paused or unreachable peer, not from the MTU,
     * and the caller should dial again with full segments.
     */
    boolean accepts(long nanos) {
        boolean needless = small && nanos > PROMPT_NANOS;
        small &= !needless;
        return !needless;
    }
}
