package io.quorlite.server.internal.flow;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a gRPC caller, as established by its connection.
 *
 * @param certificate the client's TLS certificate, or null without TLS
 * @param local whether the call came over a Unix socket for local tools, to which file permissions control access
 * @param monitoringOnly whether the connection may read only health checks and metrics
 * @param client the names for usage counters and logs
 */
public record CallOrigin(
        @Nullable X509Certificate certificate, boolean local, boolean monitoringOnly, ClientName client) {
    /**
     * The key of the gRPC call attribute that holds a call's {@link CallOrigin}. The server sets the attribute for its
     * own connections; code that dispatches calls from elsewhere must set it explicitly.
     */
    public static final Attributes.Key<CallOrigin> KEY = Attributes.Key.create("call-origin");

    /** The channel attribute that is true if the connection is {@link #local}. */
    public static final AttributeKey<Boolean> LOCAL = AttributeKey.valueOf(CallOrigin.class, "local");

    /** The channel attribute that is true if the connection is {@link #monitoringOnly}. */
    public static final AttributeKey<Boolean> MONITORING_ONLY =
            AttributeKey.valueOf(CallOrigin.class, "monitoringOnly");

    private static final CallOrigin UNKNOWN = new CallOrigin(null, false, false, ClientName.of(null, null));

    public static CallOrigin of(ServerCall<?, ?> call) {
        CallOrigin known = call.getAttributes().get(KEY);
        return known == null ? UNKNOWN : known;
    }

    public static CallOrigin of(Channel channel, @Nullable SslHandler tls) {
        X509Certificate certificate =
                tls == null ? null : certificate(tls.engine().getSession());
        return new CallOrigin(
                certificate,
                Boolean.TRUE.equals(channel.attr(LOCAL).get()),
                Boolean.TRUE.equals(channel.attr(MONITORING_ONLY).get()),
                ClientName.of(certificate, channel.remoteAddress()));
    }

    /** Returns the certificate that the client presented in the handshake, or null if it presented none. */
    public static @Nullable X509Certificate certificate(SSLSession session) {
        try {
            return (X509Certificate) session.getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }
}
