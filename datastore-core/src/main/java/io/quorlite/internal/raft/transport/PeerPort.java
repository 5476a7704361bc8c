package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.quorlite.replication.PeerAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A peer port that the member's host configures, instead of the single address and the mutual TLS of a
 * {@link PeerTransportConfig}. The {@code etcd} command uses it for etcd's listen URLs and certificates. The methods
 * that take a pipeline or context run on an event loop and must not block.
 */
public interface PeerPort {
    /** Returns the addresses to listen on, at least one. Port 0 selects a free port. */
    List<InetSocketAddress> addresses();

    /** Returns the address that the member's settings advertise, or null if they name none. It may be outdated. */
    @Nullable PeerAddress advertised();

    /** Returns whether the connections use TLS. */
    boolean usesTls();

    /**
     * Adds TLS to the empty pipeline of an accepted connection. The added handlers must not pass on any data from a
     * peer that they reject.
     */
    void secureAccepted(ChannelPipeline pipeline);

    /** Adds TLS to the empty pipeline of a connection to {@code peer}. */
    void secureDialed(ChannelPipeline pipeline, PeerAddress peer);

    /** Adds handlers after {@code ctx} for an accepted connection that does not use the peer protocol. */
    void serveOtherProtocol(ChannelHandlerContext ctx);

    /** Called after the cluster has committed this member's name and client URLs. Must not block. */
    void announced();
}
