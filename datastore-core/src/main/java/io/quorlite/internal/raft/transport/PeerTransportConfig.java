package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.quorlite.replication.PeerAddress;
import io.quorlite.tls.CertificateCheck;
import io.quorlite.tls.TlsIdentity;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link PeerTransport}.
 *
 * @param listen the listen address; port 0 selects a free port
 * @param frameBytesMax the maximum size of a frame in either direction, including its header
 * @param outboundBytesMax the maximum bytes queued per connection; further requests are rejected as overloaded
 * @param pendingCallsMax the maximum number of requests awaiting a response per connection
 * @param handshakeTimeoutMillis the timeout for the TLS handshake and the hello
 * @param silenceTimeoutMillis the approximate time without data from a peer after which the connection is replaced; an
 *     idle connection is pinged
 * @param reconnectDelayMinMillis the backoff after the first failed connection attempt; it doubles with each further
 *     failure
 * @param reconnectDelayMaxMillis the maximum backoff between attempts
 * @param refusedDelayMillis the backoff after a peer rejected us or was not the expected member
 * @param tls the mutual TLS settings; null for plain text
 * @param certificateCheckMillis the interval at which the certificates of open connections are checked again
 * @param port replaces {@code listen} and {@code tls}; null to use those
 * @param invitedClusterId the cluster whose initial members should join this cluster instead, or 0
 */
public record PeerTransportConfig(
        long clusterId,
        long memberId,
        PeerAddress listen,
        int frameBytesMax,
        long outboundBytesMax,
        int pendingCallsMax,
        int handshakeTimeoutMillis,
        int silenceTimeoutMillis,
        int reconnectDelayMinMillis,
        int reconnectDelayMaxMillis,
        int refusedDelayMillis,
        @Nullable PeerTls tls,
        int certificateCheckMillis,
        @Nullable PeerPort port,
        long invitedClusterId) {

    public PeerTransportConfig {
        if (memberId == 0) {
            throw new IllegalArgumentException("the member ID must not be 0");
        }
        requirePositive("frameBytesMax", frameBytesMax);
        requirePositive("outboundBytesMax", outboundBytesMax);
        requirePositive("pendingCallsMax", pendingCallsMax);
        requirePositive("handshakeTimeoutMillis", handshakeTimeoutMillis);
        requirePositive("silenceTimeoutMillis", silenceTimeoutMillis);
        requirePositive("reconnectDelayMinMillis", reconnectDelayMinMillis);
        requirePositive("reconnectDelayMaxMillis", reconnectDelayMaxMillis);
        requirePositive("refusedDelayMillis", refusedDelayMillis);
        requirePositive("certificateCheckMillis", certificateCheckMillis);
    }

    /** Returns the maximum payload size of a request or response. */
    public int payloadBytesMax() {
        return frameBytesMax - Frame.HEADER_BYTES;
    }

    /** Returns the default settings, which suit members on one LAN. */
    public static PeerTransportConfig of(long clusterId, long memberId, PeerAddress listen) {
        return builder(clusterId, memberId, listen).build();
    }

    /** Adds TLS, if it is configured, to the empty pipeline of a connection to {@code peer}. */
    void secureDialed(ChannelPipeline pipeline, PeerAddress peer) {
        if (port != null) {
            port.secureDialed(pipeline, peer);
        } else if (tls != null) {
            pipeline.addLast(tls.dialing(pipeline));
        }
    }

    public static Builder builder(long clusterId, long memberId, PeerAddress listen) {
        return new Builder(clusterId, memberId, listen);
    }

    private static void requirePositive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be positive: " + value);
        }
    }

    /** Builds a configuration from the defaults. Not thread-safe. */
    public static final class Builder {
        private final long clusterId;
        private final long memberId;
        private final PeerAddress listen;
        private int frameBytesMax = 16 << 20;
        private long outboundBytesMax = 64 << 20;
        private int pendingCallsMax = 65_536;
        // A newly started process on a busy machine needs seconds for its first handshake, and a retry is no faster.
        private int handshakeTimeoutMillis = 8_000;
        private int silenceTimeoutMillis = 2_000;
        private int reconnectDelayMinMillis = 20;
        private int reconnectDelayMaxMillis = 250;
        private int refusedDelayMillis = 2_000;
        private @Nullable PeerTls tls;
        private @Nullable PeerPort port;
        private long invitedClusterId;
        private int certificateCheckMillis = 2_000;

        private Builder(long clusterId, long memberId, PeerAddress listen) {
            this.clusterId = clusterId;
            this.memberId = memberId;
            this.listen = listen;
        }

        public Builder frameBytesMax(int bytes) {
            frameBytesMax = bytes;
            return this;
        }

        public Builder outboundBytesMax(long bytes) {
            outboundBytesMax = bytes;
            return this;
        }

        public Builder pendingCallsMax(int calls) {
            pendingCallsMax = calls;
            return this;
        }

        public Builder handshakeTimeoutMillis(int millis) {
            handshakeTimeoutMillis = millis;
            return this;
        }

        public Builder silenceTimeoutMillis(int millis) {
            silenceTimeoutMillis = millis;
            return this;
        }

        public Builder reconnectDelayMillis(int min, int max) {
            reconnectDelayMinMillis = min;
            reconnectDelayMaxMillis = max;
            return this;
        }

        public Builder refusedDelayMillis(int millis) {
            refusedDelayMillis = millis;
            return this;
        }

        /**
         * Enables mutual TLS. Both arguments are consulted at every handshake, so keys, certificates and CAs may change
         * at run time.
         */
        public Builder tls(TlsIdentity identity, CertificateCheck check) {
            tls = PeerTls.of(identity, check);
            return this;
        }

        public Builder certificateCheckMillis(int millis) {
            certificateCheckMillis = millis;
            return this;
        }

        public Builder port(@Nullable PeerPort hostPort) {
            port = hostPort;
            return this;
        }

        public Builder invitedClusterId(long id) {
            invitedClusterId = id;
            return this;
        }

        public PeerTransportConfig build() {
            return new PeerTransportConfig(
                    clusterId,
                    memberId,
                    listen,
                    frameBytesMax,
                    outboundBytesMax,
                    pendingCallsMax,
                    handshakeTimeoutMillis,
                    silenceTimeoutMillis,
                    reconnectDelayMinMillis,
                    reconnectDelayMaxMillis,
                    refusedDelayMillis,
                    tls,
                    certificateCheckMillis,
                    port,
                    invitedClusterId);
        }
    }
}
