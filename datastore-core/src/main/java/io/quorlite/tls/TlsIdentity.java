package io.quorlite.tls;

import io.quorlite.common.internal.Pem;
import io.quorlite.common.internal.TlsContexts;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The local TLS private key, certificate and trusted CAs, as JSSE managers. Both managers are consulted at every
 * handshake, so keys, certificates and CAs may change while connections stay open. Thread-safe if the managers are.
 */
public record TlsIdentity(X509ExtendedKeyManager keyManager, X509ExtendedTrustManager trustManager) {
    /**
     * Loads an identity from PEM files. The files are read once, so a renewed certificate needs a new identity.
     *
     * @param ca the certificates of the CAs to trust; no other CA is trusted
     * @param certificate the local certificate, followed by any intermediate certificates
     * @param key the certificate's unencrypted private key, in PKCS#8 or in OpenSSL's RSA or EC format
     * @throws IOException if a file is unreadable or does not have that content
     */
    public static TlsIdentity fromPem(Path ca, Path certificate, Path key) throws IOException {
        String loading = "the CA file " + ca;
        try {
            X509ExtendedTrustManager trust = (X509ExtendedTrustManager) Pem.trust(ca);
            loading = "the certificate " + certificate + " with the key " + key;
            return new TlsIdentity((X509ExtendedKeyManager) Pem.identity(certificate, key), trust);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("cannot load " + loading + " (PEM format is required): " + e, e);
        }
    }

    /**
     * Creates a server-side engine for one connection. Each engine has its own TLS context to prevent session
     * resumption: a resumed session would skip certificate verification, even if its CA has been removed since. The
     * JDK's session ticket keys last an hour regardless of the session timeout, but are not shared between contexts.
     * Creating a context takes about 0.1 ms.
     */
    public SSLEngine acceptingEngine() {
        SSLEngine engine = TlsContexts.create(keyManager, trustManager).createSSLEngine();
        engine.setUseClientMode(false);
        return engine;
    }
}
