package io.quorlite.node.internal.cluster.pki;

import java.io.IOException;
import java.math.BigInteger;
import java.security.InvalidAlgorithmParameterException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;

/** Issues the certificates of nodes, clients and administrators. Stateless. */
public final class LeafCertificates {
    public static final Duration LIFETIME = Duration.ofDays(365);

    /**
     * How far the start of a certificate's validity is backdated, so that hosts with slow clocks accept it. Nodes also
     * allow {@link ReloadingTrust#CLOCK_SKEW_TOLERANCE}, but other clients do not.
     */
    static final Duration BACK_DATED = Duration.ofMinutes(15);

    public static final int HOSTS_MAX = 32;
    private static final Pattern HOST_NAME =
            Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*");
    private static final int SERIAL_BITS = 120; // RFC 5280: positive, at most 20 bytes

    private LeafCertificates() {}

    /** Generates an EC P-256 key pair. */
    public static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (NoSuchAlgorithmException | InvalidAlgorithmParameterException e) {
            throw new IllegalStateException("this JDK does not support EC P-256 keys", e);
        }
    }

    /**
     * Issues a certificate for the holder of {@code key}.
     *
     * @param hosts a node's IP addresses and host names, in addition to its own name and {@code localhost}; empty for
     *     other roles
     * @param lifetime the validity period from {@code now}, capped at the CA's expiry
     */
    public static X509Certificate issue(
            ClusterCa ca, PublicKey key, LeafIdentity identity, List<String> hosts, Duration lifetime, Instant now)
            throws CertificateException {
        Instant caExpiry = ca.certificate().getNotAfter().toInstant();
        Instant end = now.plus(lifetime);
        try {
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    X500Name.getInstance(
                            ca.certificate().getSubjectX500Principal().getEncoded()),
                    new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS - 1),
                    Date.from(now.minus(BACK_DATED)),
                    Date.from(end.isBefore(caExpiry) ? end : caExpiry),
                    new X500NameBuilder(BCStyle.INSTANCE)
                            .addRDN(BCStyle.OU, identity.role().label())
                            .addRDN(BCStyle.CN, identity.name())
                            .build(),
                    key);
            JcaX509ExtensionUtils extensions = new JcaX509ExtensionUtils();
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, purposes(identity.role()))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            extensions.createAuthorityKeyIdentifier(ca.certificate()))
                    .addExtension(Extension.subjectKeyIdentifier, false, extensions.createSubjectKeyIdentifier(key))
                    .addExtension(Extension.subjectAlternativeName, false, names(identity, hosts));
            return ca.sign(builder);
        } catch (IOException | NoSuchAlgorithmException e) {
            throw new CertificateException("cannot create the certificate", e);
        }
    }

    private static ExtendedKeyUsage purposes(CertificateRole role) {
        return role == CertificateRole.NODE
                ? new ExtendedKeyUsage(
                        new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth})
                : new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);
    }

    private static GeneralNames names(LeafIdentity identity, List<String> hosts) {
        List<GeneralName> names = new ArrayList<>();
        names.add(new GeneralName(GeneralName.uniformResourceIdentifier, identity.uri()));
        if (identity.role() == CertificateRole.NODE) {
            for (String host : allHosts(identity, hosts)) {
                boolean address = IpLiteral.parse(host).isPresent();
                names.add(new GeneralName(address ? GeneralName.iPAddress : GeneralName.dNSName, host));
            }
        }
        return new GeneralNames(names.toArray(GeneralName[]::new));
    }

    private static Set<String> allHosts(LeafIdentity node, List<String> hosts) {
        TreeSet<String> all = new TreeSet<>(List.of("localhost"));
        hosts.forEach(host -> all.add(canonicalHost(host)));
        String name = IpLiteral.canonical(node.name());
        if (isHost(name)) {
            all.add(name);
        }
        return all;
    }

    /**
     * Returns whether a node certificate's host names are up to date: they include all of {@code hosts}, and none that
     * a newly issued certificate would omit. Always true for other roles.
     */
    static boolean hasHosts(X509Certificate certificate, List<String> hosts) {
        LeafIdentity holder = LeafIdentity.of(certificate).orElse(null);
        if (holder == null || holder.role() != CertificateRole.NODE) {
            return true;
        }
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            List<String> named = names == null
                    ? List.of()
                    : names.stream()
                            .filter(entry -> !entry.get(0).equals(GeneralName.uniformResourceIdentifier))
                            .map(entry -> IpLiteral.canonical(String.valueOf(entry.get(1))))
                            .toList();
            return named.containsAll(hosts) && allHosts(holder, hosts).containsAll(named);
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    /**
     * Returns the canonical form of a host.
     *
     * @throws IllegalArgumentException if it is neither an IP address nor a host name that is valid in a certificate
     */
    public static String canonicalHost(String host) {
        String normal = IpLiteral.canonical(host);
        if (!isHost(normal)) {
            throw new IllegalArgumentException("neither an IP address nor a host name: '" + host + "'");
        }
        return normal;
    }

    /**
     * Returns whether the host is valid as a subject alternative name. One invalid name would make the JDK reject all
     * names in the certificate.
     */
    private static boolean isHost(String normal) {
        return IpLiteral.parse(normal).isPresent()
                || (normal.length() <= 253 && HOST_NAME.matcher(normal).matches());
    }
}
