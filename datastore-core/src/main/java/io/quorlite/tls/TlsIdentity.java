package io.quorlite.tls;

import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The local TLS private key, certificate and trusted CAs, as JSSE managers. Both managers are consulted at every
 * handshake, so keys, certificates and CAs may change while connections stay open. Thread-safe if the managers are.
 */
public record TlsIdentity(X509ExtendedKeyManager keyManager, X509ExtendedTrustManager trustManager) {
    /**
     * Creates a server-side engine for one connection. Each engine has its own {@code SSLContext} to prevent session
     * resumption: a resumed session would skip certificate verification, even if its CA has been removed since. The
     * JDK's session ticket keys last an hour regardless of the session timeout, but are not shared between contexts.
     * Creating a context takes about 0.1 ms.
     */
    public SSLEngine acceptingEngine() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {keyManager}, new TrustManager[] {trustManager}, null);
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(false);
            return engine;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot create a TLS context", e);
        }
    }
}
