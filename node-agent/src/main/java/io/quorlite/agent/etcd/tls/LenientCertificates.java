package io.quorlite.agent.etcd.tls;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.PublicKey;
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
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.X509Certificate;
import java.security.interfaces.DSAKey;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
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
     * Builds a certification path with the JDK, or with Bouncy Castle if Bouncy Castle parsed any certificate of the
     * chain.
     */
    static void buildPath(X509Certificate[] chain, PKIXBuilderParameters parameters) throws GeneralSecurityException {
        if (Stream.of(chain).noneMatch(each -> each.getClass().getName().startsWith("org.bouncycastle."))) {
            CertPathBuilder.getInstance("PKIX").build(parameters);
            return;
        }
        // Bouncy Castle lacks the JDK's constraints on algorithms and key sizes.
        var path = (PKIXCertPathBuilderResult)
                CertPathBuilder.getInstance("PKIX", Fallback.PROVIDER).build(parameters);
        requireStrong(path.getTrustAnchor().getCAPublicKey());
        for (Certificate each : path.getCertPath().getCertificates()) {
            if (((X509Certificate) each).getSigAlgName().startsWith("MD")) {
                throw new CertificateException("a certificate is signed with MD2 or MD5");
            }
            requireStrong(each.getPublicKey());
        }
    }

    /** Applies the minimum key sizes in the JDK's default {@code jdk.certpath.disabledAlgorithms}. */
    private static void requireStrong(PublicKey key) throws CertificateException {
        if (key instanceof RSAKey rsa) {
            requireBits(key, rsa.getModulus(), 1024);
        } else if (key instanceof DSAKey dsa && dsa.getParams() != null) {
            requireBits(key, dsa.getParams().getP(), 1024);
        } else if (key instanceof ECKey ec) {
            requireBits(key, ec.getParams().getOrder(), 224);
        }
    }

    private static void requireBits(PublicKey key, BigInteger size, int bitsMin) throws CertificateException {
        if (size.bitLength() < bitsMin) {
            throw new CertificateException("a certificate's " + key.getAlgorithm() + " key has " + size.bitLength()
                    + " bits; reissue it with at least " + bitsMin);
        }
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
