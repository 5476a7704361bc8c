package io.quorlite.node.internal.cluster.pki;

import io.quorlite.common.internal.Pem;
import io.quorlite.common.internal.TlsContexts;
import io.quorlite.tls.TlsIdentity;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;

/** A test CA that issues a cluster's certificates. */
public final class TestPki {
    public static final long CLUSTER = 0xc1f277aa_00000001L;

    public final ClusterCa ca;

    public TestPki() {
        this(Instant.now());
    }

    public TestPki(Instant now) {
        try {
            ca = ClusterCa.create(CLUSTER, now);
        } catch (CertificateException e) {
            throw new AssertionError(e);
        }
    }

    public String caKeyPem() {
        return Pem.of(ca.key());
    }

    public Credentials node(long memberId) {
        return issue(LeafIdentity.node(CLUSTER, memberId, "n" + memberId), LeafCertificates.LIFETIME, Instant.now());
    }

    public Credentials client() {
        return issue(LeafIdentity.client(CLUSTER, "kube-apiserver"), LeafCertificates.LIFETIME, Instant.now());
    }

    public Credentials issue(LeafIdentity identity, Duration lifetime, Instant now) {
        KeyPair keys = LeafCertificates.newKeys();
        try {
            return new Credentials(
                    keys.getPrivate(),
                    List.of(
                            LeafCertificates.issue(
                                    ca,
                                    keys.getPublic(),
                                    identity,
                                    List.of("127.0.0.1", "::1", "n1.example"),
                                    lifetime,
                                    now),
                            ca.certificate()));
        } catch (CertificateException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Returns credentials for a server at 127.0.0.1 that is not part of any cluster, such as a company CA also issues.
     */
    public static Credentials printer(ClusterCa authority) {
        KeyPair keys = LeafCertificates.newKeys();
        Instant now = Instant.now();
        try {
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    X500Name.getInstance(
                            authority.certificate().getSubjectX500Principal().getEncoded()),
                    BigInteger.TEN,
                    Date.from(now.minusSeconds(60)),
                    Date.from(now.plusSeconds(3600)),
                    new X500Name("CN=printer"),
                    keys.getPublic());
            builder.addExtension(
                    Extension.subjectAlternativeName,
                    false,
                    new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")));
            return new Credentials(keys.getPrivate(), List.of(authority.sign(builder), authority.certificate()));
        } catch (CertIOException | CertificateException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a TLS context that presents {@code credentials} and trusts this CA. */
    public SSLContext context(Credentials credentials) {
        TlsIdentity tls = identity(credentials).tls();
        return TlsContexts.create(tls.keyManager(), tls.trustManager());
    }

    /** Returns a TLS identity that presents {@code credentials} and trusts this CA. */
    public ReloadingIdentity identity(Credentials credentials) {
        ReloadingIdentity identity = new ReloadingIdentity(InstantSource.system());
        identity.setCredentials(credentials);
        identity.setTrustedCas(List.of(ca.certificate()));
        return identity;
    }
}
