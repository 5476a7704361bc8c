package io.quorlite.agent.etcd.flags;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The defaults that etcd derives from other flags. Stateless. */
final class DerivedDefaults {
    private static final String INITIAL_CLUSTER_DEFAULT = "default=http://localhost:2380";

    private DerivedDefaults() {}

    /**
     * Returns the values with etcd's two rules applied. If {@code --initial-cluster} has its default value, even one
     * given explicitly, it is derived from {@code --name}. A member that listens on 0.0.0.0 advertises the host's
     * address instead of localhost.
     */
    static Map<String, String> apply(Map<String, String> given, Supplier<Optional<String>> hostAddress) {
        Map<String, String> values = new HashMap<>(given);
        values.remove(EtcdFlag.INITIAL_CLUSTER.key(), INITIAL_CLUSTER_DEFAULT);
        FlagValues flags = new FlagValues(values, List.of());
        if (!flags.isSet(EtcdFlag.INITIAL_CLUSTER)) {
            advertised(flags, EtcdFlag.LISTEN_PEER_URLS, EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, hostAddress)
                    .ifPresent(url -> values.put(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS.key(), url));
        }
        if (flags.isSet(EtcdFlag.ADVERTISE_CLIENT_URLS)) {
            advertised(flags, EtcdFlag.LISTEN_CLIENT_URLS, EtcdFlag.ADVERTISE_CLIENT_URLS, hostAddress)
                    .ifPresent(url -> values.put(EtcdFlag.ADVERTISE_CLIENT_URLS.key(), url));
        }
        return values;
    }

    private static Optional<String> advertised(
            FlagValues flags, EtcdFlag listen, EtcdFlag advertise, Supplier<Optional<String>> hostAddress) {
        return flags.urls(listen).stream()
                .findFirst()
                .filter(url -> !flags.isChanged(advertise)
                        && !url.isUnix()
                        && url.address().host().equals("0.0.0.0"))
                .flatMap(url -> hostAddress
                        .get()
                        .map(host -> url.scheme() + "://" + host + ":"
                                + url.address().port()));
    }

    /** Returns an IPv4 address of the interface with the default route, or empty if there is none. */
    static Optional<String> hostAddress() {
        try {
            for (String route : Files.readAllLines(Path.of("/proc/net/route"))) {
                List<String> fields =
                        List.of(route.split("\\s+")); // columns: 0 is the interface, 1 the destination, 7 the mask
                boolean isDefault = fields.size() > 7
                        && fields.get(1).equals("00000000")
                        && fields.get(7).equals("00000000");
                NetworkInterface link = isDefault ? NetworkInterface.getByName(fields.get(0)) : null;
                if (link != null) {
                    // The JDK lists an interface's primary address last.
                    return link.inetAddresses()
                            .filter(Inet4Address.class::isInstance)
                            .map(InetAddress::getHostAddress)
                            .reduce((earlier, later) -> later);
                }
            }
            return Optional.empty();
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }
}
