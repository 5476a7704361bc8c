package io.quorlite.node.internal.cluster.pki;

import io.quorlite.common.internal.TlsContexts;
import io.quorlite.internal.support.Sha256;
import io.quorlite.tls.TlsIdentity;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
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

/**
 * Creates certificates that no CA signs: for etcd's {@code --auto-tls} and {@code --peer-auto-tls}, and for replicas
 * that share a secret.
 */
public final class SelfSignedCertificate {
    private SelfSignedCertificate() {}

    /**
     * Creates a key and a certificate for servers and clients.
     *
     * @param hosts the DNS names and IP addresses that the certificate is valid for; at least one
     */
    public static Credentials create(List<String> hosts, Instant now, Duration lifetime) throws CertificateException {
        return create(LeafCertificates.newKeys(), hosts, now, lifetime, false);
    }

    /** Returns an identity whose key is derived from {@code secret}, and which trusts only that key. */
    public static TlsIdentity ofSecret(String secret, String host) throws IOException {
        try {
            ECParameterSpec curve = ((ECPrivateKey) LeafCertificates.newKeys().getPrivate()).getParams();
            BigInteger scalar = new BigInteger(1, Sha256.of("quorlite replicas\n" + secret))
                    .mod(curve.getOrder().subtract(BigInteger.ONE))
                    .add(BigInteger.ONE);
            ECPrivateKey key =
                    (ECPrivateKey) KeyFactory.getInstance("EC").generatePrivate(new ECPrivateKeySpec(scalar, curve));
            List<X509Certificate> chain = create(
                            new KeyPair(EcPoints.publicKey(key), key),
                            List.of(host),
                            Instant.now(),
                            ClusterCa.LIFETIME,
                            true)
                    .chain();
            return new TlsIdentity(
                    (X509ExtendedKeyManager) TlsContexts.presenting(key, chain),
                    (X509ExtendedTrustManager) TlsContexts.trusting(chain));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot derive a TLS key from the replicas' secret", e);
        }
    }

    /** @param ca whether the certificate can be the trust anchor for other certificates with the same key */
    private static Credentials create(KeyPair keys, List<String> hosts, Instant now, Duration lifetime, boolean ca)
            throws CertificateException {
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
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(ca))
                    .addExtension(
                            Extension.keyUsage,
                            true,
                            new KeyUsage(KeyUsage.digitalSignature | (ca ? KeyUsage.keyCertSign : 0)))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                    .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(alternatives));
            return new Credentials(keys.getPrivate(), List.of(ClusterCa.sign(builder, keys.getPrivate())));
        } catch (CertIOException e) {
            throw new CertificateException("cannot create a self-signed certificate", e);
        }
    }
}
