package io.quorlite.server.internal.grpc;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.netty.shaded.io.netty.internal.tcnative.SSL;
import io.quorlite.internal.support.Loggers;
import io.quorlite.tls.TlsIdentity;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Mutual TLS for a gRPC listener with the BoringSSL in gRPC's Netty. Unlike the JDK's TLS, its handshakes are fast
 * before the JIT compiler has run. Thread-safe.
 *
 * <p>The identity's trust manager still verifies every client, and no session is resumed. BoringSSL rejects some
 * certificates that the JDK accepts, such as those with Ed25519 keys, so this class serves only the P-256 certificates
 * of a cluster's own CA.
 */
final class NativeTls {
    private static final Logger log = Loggers.getLogger(NativeTls.class);

    /** The suites of TLS 1.3, and those of TLS 1.2 for an EC key. */
    private static final List<String> SUITES = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA");

    private final TlsIdentity identity;
    private List<X509Certificate> contextChain = List.of();
    private List<X509Certificate> contextCas = List.of();
    private @Nullable SslContext context;

    NativeTls(TlsIdentity identity) {
        this.identity = identity;
    }

    /**
     * Creates the handler of one connection, or returns null if BoringSSL cannot serve this identity on this host. The
     * first call loads the native library.
     */
    @Nullable SslHandler newHandler(ByteBufAllocator allocator) {
        SslContext current = currentContext();
        if (current == null) {
            return null;
        }
        SslHandler handler = current.newHandler(allocator);
        // Netty turns session tickets on for each TLS 1.3 engine, and a resumed session would skip the trust manager.
        SSL.setOptions(((ReferenceCountedOpenSslEngine) handler.engine()).sslPointer(), SSL.SSL_OP_NO_TICKET);
        return handler;
    }

    /**
     * Returns the context, which holds the certificate and the names of the CAs, and is therefore replaced after a
     * renewal or a CA rotation.
     */
    private synchronized @Nullable SslContext currentContext() {
        String alias = identity.keyManager().chooseEngineServerAlias("EC", null, null);
        if (alias == null) {
            return null;
        }
        List<X509Certificate> chain = List.of(identity.keyManager().getCertificateChain(alias));
        List<X509Certificate> cas = List.of(identity.trustManager().getAcceptedIssuers());
        if (!chain.equals(contextChain) || !cas.equals(contextCas)) {
            context = create(identity.keyManager().getPrivateKey(alias), chain);
            contextChain = chain;
            contextCas = cas;
        }
        return context;
    }

    private @Nullable SslContext create(PrivateKey key, List<X509Certificate> chain) {
        String obstacle = NativeTlsPolicy.obstacle();
        if (obstacle != null) {
            log.info("clients get the JDK's slower TLS handshakes instead of BoringSSL's, because {}", obstacle);
            return null;
        }
        try {
            OpenSsl.ensureAvailability();
            var created = (OpenSslContext) SslContextBuilder.forServer(key, chain)
                    .sslProvider(SslProvider.OPENSSL)
                    .trustManager(identity.trustManager())
                    .clientAuth(ClientAuth.REQUIRE)
                    .protocols("TLSv1.3", "TLSv1.2")
                    .ciphers(SUITES)
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            ApplicationProtocolConfig.Protocol.ALPN,
                            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                            "h2",
                            "http/1.1"))
                    .build();
            created.sessionContext().setSessionCacheEnabled(false);
            return created;
        } catch (SSLException | RuntimeException | LinkageError e) {
            log.info("BoringSSL is not available, so clients get the JDK's slower TLS handshakes: {}", e.toString());
            return null;
        }
    }
}
