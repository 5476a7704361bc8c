package io.quorlite.agent.etcd;

import io.quorlite.common.internal.Pem;
import io.quorlite.node.internal.cluster.pki.IpLiteral;
import io.quorlite.testing.TestKeys;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A launcher's own CA, which writes {@code ca.crt}, {@code crl} and the certificates that it issues to a directory. */
final class CertificateFiles {
    private static final X500Name ISSUER = new X500Name("CN=launcher");

    /** The JDK's parser rejects some of the certificates. */
    private static final BouncyCastleProvider PARSER = new BouncyCastleProvider();

    private final Path directory;
    private final KeyPair keys = TestKeys.of("EC");

    CertificateFiles(Path directory) throws Exception {
        this.directory = Files.createDirectories(directory);
        var ca = builder(ISSUER, keys).addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        Files.writeString(file("ca.crt"), "# a comment before the certificate\n" + Pem.of(List.of(sign(ca))));
        revoke();
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** Writes {@code name.crt} and {@code name.key}. */
    X509Certificate issue(String name, String algorithm, String commonName, String... hosts) throws Exception {
        return issue(name, algorithm, new X500Name("CN=" + commonName), List.of(), hosts);
    }

    X509Certificate issue(String name, String algorithm, X500Name subject, List<Extension> extensions, String... hosts)
            throws Exception {
        return issue(name, TestKeys.of(algorithm), subject, extensions, hosts);
    }

    X509Certificate issue(String name, KeyPair own, X500Name subject, List<Extension> extensions, String... hosts)
            throws Exception {
        X509v3CertificateBuilder builder = builder(subject, own);
        for (Extension extension : extensions) {
            builder.addExtension(extension);
        }
        if (hosts.length > 0) {
            GeneralName[] names = Stream.of(hosts)
                    .map(host -> new GeneralName(
                            IpLiteral.parse(host).isPresent() ? GeneralName.iPAddress : GeneralName.dNSName, host))
                    .toArray(GeneralName[]::new);
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
        }
        X509Certificate certificate = sign(builder);
        Files.writeString(file(name + ".crt"), Pem.of(List.of(certificate)));
        Files.writeString(file(name + ".key"), Pem.of(own.getPrivate()));
        return certificate;
    }

    void revoke(X509Certificate... certificates) throws Exception {
        X509v2CRLBuilder list = new X509v2CRLBuilder(ISSUER, Date.from(Instant.now()));
        for (X509Certificate certificate : certificates) {
            list.addCRLEntry(certificate.getSerialNumber(), Date.from(Instant.now()), 0);
        }
        Files.write(file("crl"), list.build(signer()).getEncoded());
    }

    /** Returns the peer TLS flags of a member with the certificate {@code name}. */
    String peerFlags(String name) {
        return " --peer-cert-file=" + file(name + ".crt") + " --peer-key-file=" + file(name + ".key")
                + " --peer-trusted-ca-file=" + file("ca.crt") + " ";
    }

    private static X509v3CertificateBuilder builder(X500Name subject, KeyPair keys) {
        Instant now = Instant.now();
        return new JcaX509v3CertificateBuilder(
                ISSUER,
                new BigInteger(64, new SecureRandom()),
                Date.from(now.minusSeconds(3_600)),
                Date.from(now.plusSeconds(3_600)),
                subject,
                keys.getPublic());
    }

    private X509Certificate sign(X509v3CertificateBuilder builder) throws Exception {
        return new JcaX509CertificateConverter().setProvider(PARSER).getCertificate(builder.build(signer()));
    }

    private ContentSigner signer() throws Exception {
        return new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
    }
}
