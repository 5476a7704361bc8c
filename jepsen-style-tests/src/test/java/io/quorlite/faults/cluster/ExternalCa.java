package io.quorlite.faults.cluster;

import io.quorlite.agent.pki.ClusterCa;
import io.quorlite.agent.pki.Credentials;
import io.quorlite.agent.pki.LeafCertificates;
import io.quorlite.agent.pki.LeafIdentity;
import io.quorlite.agent.pki.Pem;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A user-provided root CA and intermediate CA for {@code init}. Tests can issue arbitrary certificates with it. */
final class ExternalCa {
    private final X509Certificate root;
    private final X509Certificate certificate;
    private final PrivateKey key;

    private ExternalCa(X509Certificate root, X509Certificate certificate, PrivateKey key) {
        this.root = root;
        this.certificate = certificate;
        this.key = key;
    }

    /** Creates a root CA and an intermediate CA. */
    static ExternalCa createIntermediate() throws Exception {
        KeyPair rootKeys = LeafCertificates.newKeys();
        KeyPair keys = LeafCertificates.newKeys();
        String rootName = "CN=Example Corp Root";
        X509Certificate root = certify(rootName, rootName, rootKeys, rootKeys, 1);
        X509Certificate intermediate = certify("CN=Example Corp Datastores", rootName, keys, rootKeys, 0);
        return new ExternalCa(root, intermediate, keys.getPrivate());
    }

    private static X509Certificate certify(
            String subject, String issuer, KeyPair keys, KeyPair issuerKeys, int authoritiesBelow) throws Exception {
        Instant now = Instant.now();
        var builder = new JcaX509v3CertificateBuilder(
                        new X500Name(issuer),
                        new BigInteger(100, new SecureRandom()),
                        Date.from(now.minus(Duration.ofHours(1))),
                        Date.from(now.plus(Duration.ofDays(1000))),
                        new X500Name(subject),
                        keys.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(authoritiesBelow))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        return new JcaX509CertificateConverter()
                .getCertificate(
                        builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuerKeys.getPrivate())));
    }

    X509Certificate root() {
        return root;
    }

    /** Returns the certificate of the intermediate CA, which signs leaf certificates. */
    X509Certificate certificate() {
        return certificate;
    }

    /** Returns the contents of the {@code --ca-cert} file: the intermediate and the root certificate. */
    String certificatePem() {
        return Pem.of(List.of(certificate, root));
    }

    String keyPem() {
        return Pem.of(key);
    }

    /** Issues a certificate that is valid for one day from now. */
    Credentials issue(LeafIdentity identity) throws Exception {
        return issue(identity, Instant.now());
    }

    /** Issues a certificate that is valid for one day after {@code from}, and backdated slightly. */
    Credentials issue(LeafIdentity identity, Instant from) throws Exception {
        KeyPair keys = LeafCertificates.newKeys();
        ClusterCa authority = ClusterCa.load(Pem.of(List.of(certificate)), keyPem(), Instant.now());
        X509Certificate leaf = LeafCertificates.issue(
                authority, keys.getPublic(), identity, List.of("127.0.0.1"), Duration.ofDays(1), from);
        return new Credentials(keys.getPrivate(), List.of(leaf, certificate));
    }
}
