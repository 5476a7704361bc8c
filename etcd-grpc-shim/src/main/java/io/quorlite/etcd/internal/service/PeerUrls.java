package io.quorlite.etcd.internal.service;

import io.quorlite.replication.PeerAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;

/** Converts between peer addresses and etcd's peer URLs. Does no I/O. */
final class PeerUrls {
    private PeerUrls() {}

    static String of(PeerAddress address, boolean secured) {
        return (secured ? "https://" : "http://") + address;
    }

    /**
     * Converts a member's peer URLs to its one peer address. Returns empty if the list is empty, contains an invalid
     * URL, or names several addresses. Both http and https are accepted, because the cluster, not the joining member,
     * decides whether peers use TLS.
     */
    static Optional<PeerAddress> address(List<String> urls) {
        List<Optional<PeerAddress>> addresses =
                urls.stream().map(PeerUrls::address).distinct().toList();
        return addresses.size() == 1 ? addresses.get(0) : Optional.empty();
    }

    private static Optional<PeerAddress> address(String url) {
        try {
            URI uri = new URI(url);
            boolean known = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            boolean plain = "".equals(uri.getRawPath()) && uri.getRawQuery() == null && uri.getRawUserInfo() == null;
            return known && plain && uri.getHost() != null && uri.getPort() > 0
                    ? Optional.of(PeerAddress.parse(uri.getHost() + ":" + uri.getPort()))
                    : Optional.empty();
        } catch (URISyntaxException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
