package io.quorlite.node.internal.runtime;

import io.quorlite.node.internal.cluster.pki.IpLiteral;
import io.quorlite.node.internal.cluster.pki.LeafCertificates;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import java.util.List;
import java.util.Set;

/**
 * Reads {@code tls.san}: the DNS names and IP addresses that a node's certificate has besides the advertised host.
 * Several nodes may share a name, such as a load balancer's, because peers identify each other by member ID. The limits
 * are those that every release applies to a join request.
 */
final class ExtraNames {
    /**
     * The maximum number of extra names. It leaves two of a certificate's hosts free, because a join request lists the
     * advertised host twice.
     */
    private static final int NAMES_MAX = LeafCertificates.HOSTS_MAX - 2;

    private static final int LENGTH_MAX = 200;
    private static final Set<String> UNSPECIFIED = Set.of("0.0.0.0", "::");

    private ExtraNames() {}

    /**
     * Returns the distinct names in canonical form.
     *
     * @throws AgentException if a name is not valid in a certificate, or there are too many
     */
    static List<String> of(Configuration config) {
        List<String> names = config.texts(SettingKey.TLS_SAN).stream()
                .map(text -> canonical(config, text))
                .distinct()
                .toList();
        if (names.size() > NAMES_MAX) {
            throw config.invalid(SettingKey.TLS_SAN, "has " + names.size() + " names; the limit is " + NAMES_MAX);
        }
        return names;
    }

    private static String canonical(Configuration config, String text) {
        if (text.contains("*")) {
            throw config.invalid(SettingKey.TLS_SAN, "'" + text + "' is a wildcard; list each name instead");
        }
        if (text.length() > LENGTH_MAX) {
            throw config.invalid(SettingKey.TLS_SAN, "'" + text + "' is longer than " + LENGTH_MAX + " characters");
        }
        String name;
        try {
            name = LeafCertificates.canonicalHost(text.replaceFirst("^\\[(.*)]$|^(.*)\\.$", "$1$2"));
        } catch (IllegalArgumentException e) {
            throw malformed(config, text);
        }
        if (name.matches("[0-9.]+") && IpLiteral.parse(name).isEmpty()) {
            throw malformed(config, text);
        }
        if (UNSPECIFIED.contains(name)) {
            throw config.invalid(
                    SettingKey.TLS_SAN, "'" + text + "' is a listen address; give an address that clients connect to");
        }
        return name;
    }

    private static AgentException malformed(Configuration config, String text) {
        return config.invalid(
                SettingKey.TLS_SAN,
                "'" + text + "' is neither a DNS name nor an IP address; give one such as etcd.example.org or"
                        + " 192.0.2.10, without a scheme or port");
    }
}
