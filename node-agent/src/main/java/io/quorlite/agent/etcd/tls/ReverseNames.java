package io.quorlite.agent.etcd.tls;

import io.quorlite.node.internal.cluster.pki.IpLiteral;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds all names of an IP address, as Go's resolver does. {@code InetAddress} returns only the first, and a pod behind
 * two Services has two.
 *
 * @param servers a JNDI URL of the DNS servers; {@code dns:} for those in {@code resolv.conf}
 */
record ReverseNames(Path hostsFile, String servers) {
    static final ReverseNames SYSTEM = new ReverseNames(Path.of("/etc/hosts"), "dns:");

    private static final Logger LOG = LoggerFactory.getLogger(ReverseNames.class);

    /**
     * Returns the names in the hosts file or, if it has none, in DNS, in lower case. Blocks for a few seconds at most.
     */
    List<String> of(InetAddress address) {
        try {
            List<String> names = inHostsFile(address);
            return (names.isEmpty() ? inDns(address) : names)
                    .stream()
                            .map(name -> name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
                            .toList();
        } catch (IOException | NamingException e) {
            LOG.debug("cannot look up the names of {}", address, e);
            return List.of();
        }
    }

    private List<String> inHostsFile(InetAddress address) throws IOException {
        String wanted = IpLiteral.format(address.getAddress());
        return (Files.isReadable(hostsFile)
                        ? Files.readAllLines(hostsFile, StandardCharsets.ISO_8859_1)
                        : List.<String>of())
                .stream()
                        .map(line ->
                                List.of(line.replaceFirst("#.*", "").strip().split("\\s+")))
                        .filter(words -> IpLiteral.canonical(words.get(0)).equals(wanted))
                        .flatMap(words -> words.stream().skip(1))
                        .toList();
    }

    @SuppressWarnings({"JdkObsolete", "BanJNDI"}) // JNDI takes a Hashtable, and its DNS provider loads no classes
    private List<String> inDns(InetAddress address) throws NamingException {
        DirContext dns = new InitialDirContext(new Hashtable<>(Map.of(
                Context.INITIAL_CONTEXT_FACTORY,
                "com.sun.jndi.dns.DnsContextFactory",
                Context.PROVIDER_URL,
                servers,
                "com.sun.jndi.dns.timeout.retries",
                "2")));
        try {
            Attribute records = dns.getAttributes(pointer(address.getAddress()), new String[] {"PTR"})
                    .get("PTR");
            return records == null
                    ? List.of()
                    : Collections.list(records.getAll()).stream()
                            .map(String::valueOf)
                            .toList();
        } finally {
            dns.close();
        }
    }

    private static String pointer(byte[] address) {
        boolean ipv4 = address.length == 4;
        StringBuilder name = new StringBuilder();
        for (int i = address.length - 1; i >= 0; i--) {
            int part = address[i] & 0xff;
            name.append(ipv4 ? part + "." : String.format("%x.%x.", part & 0xf, part >> 4));
        }
        return name + (ipv4 ? "in-addr.arpa" : "ip6.arpa");
    }
}
