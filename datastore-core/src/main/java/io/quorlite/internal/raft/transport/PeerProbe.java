package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.quorlite.common.internal.TlsContexts;
import io.quorlite.replication.PeerAddress;
import io.quorlite.tls.TlsIdentity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/**
 * The response of a peer that was asked for its cluster.
 *
 * @param invited whether the peer's cluster expects the initial members of the caller's cluster to join it
 */
public record PeerProbe(long clusterId, boolean invited) {
    private static final int CONNECT_MILLIS = 1_000;
    private static final int RESPONSE_MILLIS = 3_000;

    /** Sends a handshake that every release rejects with its cluster ID. Blocks. Returns null if no member responds. */
    public static @Nullable PeerProbe send(PeerAddress peer, long ownClusterId, @Nullable TlsIdentity tls) {
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(peer.host(), peer.port()), CONNECT_MILLIS);
            plain.setSoTimeout(RESPONSE_MILLIS);
            try (Socket socket = tls == null
                    ? plain
                    : TlsContexts.create(tls.keyManager(), tls.trustManager())
                            .getSocketFactory()
                            .createSocket(plain, peer.host(), peer.port(), true)) {
                ByteBuf request = Unpooled.buffer(Hello.BYTES);
                Hello.probe(ownClusterId).write(request);
                socket.getOutputStream().write(ByteBufUtil.getBytes(request));
                ByteBuf response =
                        Unpooled.wrappedBuffer(socket.getInputStream().readNBytes(Hello.BYTES));
                if (response.readableBytes() < Hello.BYTES || !Hello.mayBegin(response)) {
                    return null;
                }
                Hello hello = Hello.read(response);
                return new PeerProbe(hello.clusterId(), hello.status() == Hello.INVITED);
            }
        } catch (IOException unreachable) {
            return null;
        }
    }
}
