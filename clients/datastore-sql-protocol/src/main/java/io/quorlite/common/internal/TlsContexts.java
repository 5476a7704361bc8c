package io.quorlite.common.internal;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * A factory of the JDK's TLS contexts and their key and trust managers. The caller restricts the protocols and turns on
 * host name verification for each connection. Stateless.
 */
public final class TlsContexts {
    private TlsContexts() {}

    /**
     * Creates a context with its own session cache.
     *
     * @param identity null to present no certificate
     * @param trust null to trust the CAs of the JVM's default trust store
     */
    public static SSLContext create(@Nullable KeyManager identity, @Nullable TrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    identity == null ? null : new KeyManager[] {identity},
                    trust == null ? null : new TrustManager[] {trust},
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot create a TLS context: " + e.getMessage(), e);
        }
    }

    /** Returns a key manager that presents {@code chain}, whose first certificate belongs to {@code key}. */
    public static KeyManager presenting(PrivateKey key, List<X509Certificate> chain)
            throws IOException, GeneralSecurityException {
        char[] noPassword = {};
        KeyStore store = emptyStore();
        store.setKeyEntry("key", key, noPassword, chain.toArray(X509Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, noPassword);
        return factory.getKeyManagers()[0];
    }

    /** Returns a trust manager that trusts only {@code cas}. */
    public static TrustManager trusting(List<X509Certificate> cas) throws IOException, GeneralSecurityException {
        KeyStore store = emptyStore();
        for (X509Certificate ca : cas) {
            store.setCertificateEntry("ca" + store.size(), ca);
        }
        return trusting(store);
    }

    /** Returns a trust manager that trusts only the CAs in {@code store}. */
    public static TrustManager trusting(KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers()[0];
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }
}
