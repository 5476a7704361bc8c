package io.quorlite.node.internal.cluster.pki;

import java.math.BigInteger;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;

/** Creates the certificates of etcd's {@code --auto-tls} and {@code --peer-auto-tls}, which no CA signs. */
public final class SelfSignedCertificate {
    private SelfSignedCertificate() {}

    /**
     * Creates a key and a certificate for servers and clients.
     *
     * @param hosts the DNS names and IP addresses that the certificate is valid for; at least one
     */
    public static Credentials create(List<String> hosts, Instant now, Duration lifetime) throws CertificateException {
        KeyPair keys = LeafCertificates.newKeys();
        X500Name name = new X500Name("O=etcd");
        GeneralName[] alternatives = hosts.stream()
                .map(host -> new GeneralName(
                        IpLiteral.parse(host).isPresent() ? GeneralName.iPAddress : GeneralName.dNSName, host))
                .toArray(GeneralName[]::new);
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        try {
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                            name,
                            new BigInteger(120, new SecureRandom()).setBit(119),
                            Date.from(now.minus(LeafCertificates.BACK_DATED)),
                            Date.from(now.plus(lifetime)),
                            name,
                            keys.getPublic())
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                    .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(alternatives));
            return new Credentials(keys.getPrivate(), List.of(ClusterCa.sign(builder, keys.getPrivate())));
        } catch (CertIOException e) {
            throw new CertificateException("cannot create a self-signed certificate", e);
        }
    }
}
