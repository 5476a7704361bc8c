package io.quorlite.agent.etcd.tls;

import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.etcd.internal.auth.AccessConfig;
import io.quorlite.node.internal.cluster.pki.IpLiteral;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The names in a certificate. As in Go's TLS library, the common name never counts as a host name.
 *
 * @param commonName empty if the certificate has none
 * @param hosts the DNS names among the subject alternative names, in lower case
 * @param addresses the IP addresses among the subject alternative names, in canonical form
 */
public record CertificateNames(String commonName, List<String> hosts, List<String> addresses) {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    public static CertificateNames of(X509Certificate certificate) throws CertificateParsingException {
        List<String> hosts = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        for (List<?> name : alternatives == null ? List.<List<?>>of() : alternatives) {
            if (name.get(0).equals(DNS_NAME)) {
                hosts.add(IpLiteral.canonical((String) name.get(1)));
            } else if (name.get(0).equals(IP_ADDRESS)) {
                addresses.add(IpLiteral.canonical((String) name.get(1)));
            }
        }
        String commonName = AccessConfig.commonName(certificate) instanceof Caller.User user ? user.name() : "";
        return new CertificateNames(commonName, hosts, addresses);
    }

    /** Returns whether the certificate is valid for a host name or an IP address. A wildcard matches one label. */
    boolean covers(String host) {
        String wanted = IpLiteral.canonical(host).replaceFirst("\\.$", "");
        if (IpLiteral.parse(host).isPresent()) {
            return addresses.contains(wanted);
        }
        int dot = wanted.indexOf('.');
        return hosts.contains(wanted) || (dot > 0 && hosts.contains("*" + wanted.substring(dot)));
    }

    /** Returns whether {@link #permits} can decide without a DNS lookup. */
    public boolean permitsWithoutLookup(InetAddress remote) {
        return (hosts.isEmpty() && addresses.isEmpty()) || addresses.contains(IpLiteral.format(remote.getAddress()));
    }

    /**
     * Returns whether a peer may use the certificate from the address {@code remote}: the certificate names no hosts,
     * or names that address, or has a DNS name that belongs to that address. Blocks for DNS lookups.
     */
    public boolean permits(InetAddress remote) {
        if (permitsWithoutLookup(remote) || hosts.stream().anyMatch(host -> resolvesTo(host, remote))) {
            return true;
        }
        if (hosts.isEmpty()) {
            return false;
        }
        return isNamed(IpLiteral.canonical(remote.getCanonicalHostName()))
                || ReverseNames.SYSTEM.of(remote).stream().anyMatch(this::isNamed);
    }

    private boolean isNamed(String reverse) {
        return hosts.stream()
                .anyMatch(host -> host.startsWith("*.") ? reverse.endsWith(host.substring(1)) : reverse.equals(host));
    }

    private static boolean resolvesTo(String host, InetAddress remote) {
        try {
            return !host.startsWith("*.")
                    && List.of(InetAddress.getAllByName(host)).contains(remote);
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Returns the DNS names and IP addresses, for a message. */
    public List<String> alternatives() {
        List<String> all = new ArrayList<>(hosts);
        all.addAll(addresses);
        return all;
    }
}
