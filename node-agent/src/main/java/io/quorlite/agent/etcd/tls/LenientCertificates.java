package io.quorlite.agent.etcd.tls;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.CertPathBuilder;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.jce.provider.BouncyCastleProvider;

/**
 * An X.509 parser that passes a certificate to Bouncy Castle if the JDK rejects it. Go accepts, for example, an empty
 * subject beside a subject alternative name that is not marked critical. The JDK's TLS handshake takes its parser from
 * the first security provider, so {@link #install} affects the whole process. Verification is unchanged: the JDK's own
 * verifiers still reject such a certificate, and only {@link GoTrust} accepts it.
 */
final class LenientCertificates extends CertificateFactorySpi {
    private static final String TYPE = "X.509";

    private final CertificateFactory jdk;

    private LenientCertificates(CertificateFactory jdk) {
        this.jdk = jdk;
    }

    /**
     * Lazily creates the Bouncy Castle provider, which takes some tenths of a second to create and is rarely needed.
     */
    private static final class Fallback {
        static final Provider PROVIDER = new BouncyCastleProvider();
    }

    /** The security provider that registers this certificate parser with the JDK. */
    private static final class Registration extends Provider {
        private static final long serialVersionUID = 1;

        Registration() {
            super("QuorliteX509", "1", "parses the certificates that Go accepts");
            putService(new Service(this, "CertificateFactory", TYPE, LenientCertificates.class.getName(), null, null) {
                @Override
                public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
                    try {
                        return new LenientCertificates(CertificateFactory.getInstance(TYPE, "SUN"));
                    } catch (GeneralSecurityException e) {
                        throw new NoSuchAlgorithmException(e);
                    }
                }
            });
        }
    }

    static void install() {
        Security.insertProviderAt(new Registration(), 1);
    }

    /**
     * Returns the JDK's PKIX path builder, or Bouncy Castle's if Bouncy Castle parsed any certificate of the chain.
     */
    static CertPathBuilder pathBuilder(X509Certificate[] chain) throws GeneralSecurityException {
        if (Stream.of(chain).noneMatch(each -> each.getClass().getName().startsWith("org.bouncycastle."))) {
            return CertPathBuilder.getInstance("PKIX");
        }
        if (Stream.of(chain)
                .anyMatch(each ->
                        each.getSigAlgName().startsWith("MD"))) { // the JDK's own path builder rejects MD2 and MD5 too
            throw new CertificateException("a certificate is signed with MD2 or MD5");
        }
        return CertPathBuilder.getInstance("PKIX", Fallback.PROVIDER);
    }

    @Override
    public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
        if (!(in instanceof ByteArrayInputStream bytes)) {
            return jdk.generateCertificate(in);
        }
        bytes.mark(0);
        try {
            return jdk.generateCertificate(bytes);
        } catch (CertificateParsingException rejected) {
            bytes.reset();
            Certificate parsed =
                    CertificateFactory.getInstance(TYPE, Fallback.PROVIDER).generateCertificate(bytes);
            if (parsed == null) {
                throw rejected;
            }
            return parsed;
        }
    }

    @Override
    public Collection<? extends Certificate> engineGenerateCertificates(InputStream in) throws CertificateException {
        return jdk.generateCertificates(in);
    }

    @Override
    public CRL engineGenerateCRL(InputStream in) throws CRLException {
        return jdk.generateCRL(in);
    }

    @Override
    public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
        return jdk.generateCRLs(in);
    }

    @Override
    public CertPath engineGenerateCertPath(List<? extends Certificate> certificates) throws CertificateException {
        return jdk.generateCertPath(certificates);
    }

    @Override
    public CertPath engineGenerateCertPath(InputStream in) throws CertificateException {
        return jdk.generateCertPath(in);
    }

    @Override
    public CertPath engineGenerateCertPath(InputStream in, String encoding) throws CertificateException {
        return jdk.generateCertPath(in, encoding);
    }

    @Override
    public Iterator<String> engineGetCertPathEncodings() {
        return jdk.getCertPathEncodings();
    }
}
