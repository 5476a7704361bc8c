package io.quorlite.node.internal.cluster.pki;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * The identity in a leaf certificate: {@code spiffe://<cluster id>/node/<member id>} for a member,
 * {@code …/client/<name>} for a client, {@code …/admin/<name>} for an admin and {@code …/metrics/<name>} for a
 * monitoring system.
 *
 * @param memberId 0 unless the holder is a member
 * @param name the holder's name, as in the CN
 */
public record LeafIdentity(long clusterId, CertificateRole role, long memberId, String name) {
    private static final int URI = 6; // the type number of a URI among subject alternative names, RFC 5280 4.2.1.6
    private static final Pattern FORM =
            Pattern.compile("spiffe://([0-9a-f]{16})/(node|client|admin|metrics)/([A-Za-z0-9._-]{1,64})");
    private static final Pattern MEMBER = Pattern.compile("[0-9a-f]{16}");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    public LeafIdentity {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a name must consist of 1 to 64 letters, digits, dots, hyphens or underscores, not '" + name + "'");
        }
        if ((role == CertificateRole.NODE) != (memberId != 0)) {
            throw new IllegalArgumentException("invalid member ID " + hex(memberId) + " for " + role.label() + " "
                    + name + ": it must be nonzero for a node and zero for other roles");
        }
    }

    /**
     * Validates a node, client or admin name. Call this before creating anything with that name.
     *
     * @param source the option or setting that supplied the name, for the error message
     * @throws AgentException if the name is not valid in a certificate
     */
    public static void requireName(String source, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NAME",
                    source + ": invalid name '" + name
                            + "'. Names are used in certificates and must consist of 1 to 64 ASCII letters, digits,"
                            + " dots, hyphens or underscores",
                    "");
        }
    }

    public static LeafIdentity node(long clusterId, long memberId, String name) {
        return new LeafIdentity(clusterId, CertificateRole.NODE, memberId, name);
    }

    public static LeafIdentity client(long clusterId, String name) {
        return new LeafIdentity(clusterId, CertificateRole.CLIENT, 0, name);
    }

    public static LeafIdentity admin(long clusterId, String name) {
        return new LeafIdentity(clusterId, CertificateRole.ADMIN, 0, name);
    }

    /**
     * Parses the identity in {@code certificate}. Returns empty if it is not a cluster certificate, or if its URI and
     * subject disagree.
     */
    public static Optional<LeafIdentity> of(X509Certificate certificate) {
        List<String> uris = uris(certificate);
        if (uris.size() != 1) {
            return Optional.empty();
        }
        Matcher form = FORM.matcher(uris.get(0));
        if (!form.matches()) {
            return Optional.empty();
        }
        CertificateRole role = CertificateRole.of(form.group(2)).orElseThrow();
        String holder = form.group(3);
        String name = subjectPart(certificate, "CN").orElse("");
        boolean node = role == CertificateRole.NODE;
        boolean consistent = subjectPart(certificate, "OU").equals(Optional.of(role.label()))
                && NAME.matcher(name).matches()
                && (node ? MEMBER.matcher(holder).matches() : holder.equals(name));
        if (!consistent) {
            return Optional.empty();
        }
        long memberId = node ? Long.parseUnsignedLong(holder, 16) : 0;
        long clusterId = Long.parseUnsignedLong(form.group(1), 16);
        return node && memberId == 0
                ? Optional.empty()
                : Optional.of(new LeafIdentity(clusterId, role, memberId, name));
    }

    String uri() {
        return "spiffe://" + hex(clusterId) + "/" + role.label() + "/"
                + (role == CertificateRole.NODE ? hex(memberId) : name);
    }

    private static List<String> uris(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(entry -> entry.get(0).equals(URI))
                            .map(entry -> String.valueOf(entry.get(1)))
                            .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    private static Optional<String> subjectPart(X509Certificate certificate, String type) {
        try {
            List<String> parts = new LdapName(
                            certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(rdn -> rdn.getType().equalsIgnoreCase(type))
                            .map(Rdn::getValue)
                            .map(String::valueOf)
                            .toList();
            return parts.size() == 1 ? Optional.of(parts.get(0)) : Optional.empty();
        } catch (InvalidNameException e) {
            return Optional.empty();
        }
    }

    /** Abbreviates a cluster ID to its first eight hex digits, as {@code xxxx-xxxx}. */
    public static String shortId(String clusterId) {
        return clusterId.length() < 8 ? clusterId : clusterId.substring(0, 4) + "-" + clusterId.substring(4, 8);
    }

    public static String hex(long id) {
        return String.format(Locale.ROOT, "%016x", id);
    }
}
