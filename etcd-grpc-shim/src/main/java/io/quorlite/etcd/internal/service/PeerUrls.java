package io.quorlite.etcd.internal.service;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The members' peer URLs in etcd's API. A member has only one peer address, which comes from the URL that sorts first.
 * A system record lists the URLs, one per line, if a member has several, or after a member was moved to the other
 * scheme. Thread-safe.
 */
public final class PeerUrls {
    private static final String RECORD_PREFIX = "members/peer-urls/";

    /**
     * Exists after the first change of a scheme. Until then, stored schemes are ignored: release 0.4 did not keep them
     * current, and a stale one must not turn TLS off.
     */
    private static final String SCHEMES_RECORD = "members/peer-schemes";

    private static final int URLS_MAX = 32;

    private final SystemRecords records;
    private final boolean secured;

    public PeerUrls(MemberStore store) {
        this.records = store.system();
        this.secured = store.memberOrders().isSecured();
    }

    /** Returns the URLs of the member that is reached at {@code address}. */
    public List<String> of(long memberId, PeerAddress address) {
        return records.get(recordName(memberId))
                .map(PeerUrls::decode)
                .filter(urls -> address(urls).equals(Optional.of(address))) // ignore URLs from before an address change
                .map(urls -> storesSchemes() || !secured
                        ? urls
                        : urls.stream()
                                .map(url -> url.replaceFirst("^http:", "https:"))
                                .toList())
                .orElse(List.of((secured ? "https://" : "http://") + address));
    }

    private boolean storesSchemes() {
        return records.get(SCHEMES_RECORD).isPresent();
    }

    /**
     * Stores a member's URLs. The member's peer address must already match {@code urls}. An empty list deletes the
     * stored URLs.
     */
    public CompletableFuture<Boolean> store(long memberId, List<String> urls) {
        List<String> sorted = urls.stream().distinct().sorted().toList();
        String name = recordName(memberId);
        if (sorted.size() <= 1 && records.get(name).isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        Bytes value = sorted.size() <= 1 ? null : Bytes.utf8(String.join("\n", sorted));
        return records.commit(new SystemTxn(List.of(), List.of(new SystemTxn.Change(name, value))));
    }

    /**
     * Stores a member's URLs, and those of all members that have no record. Without a record, a member assumes its own
     * scheme for the others, which is wrong after its restart with a new scheme.
     *
     * @param present the URLs of all members, by ID
     */
    CompletableFuture<Boolean> storeWithSchemes(long memberId, List<String> urls, Map<Long, List<String>> present) {

        Map<Long, List<String>> written = new TreeMap<>(present);
        if (storesSchemes()) {
            written.keySet().removeIf(id -> records.get(recordName(id)).isPresent());
        }
        written.put(memberId, urls.stream().distinct().sorted().toList());
        List<SystemTxn.Change> changes =
                new ArrayList<>(List.of(new SystemTxn.Change(SCHEMES_RECORD, Bytes.utf8("stored"))));
        written.forEach(
                (id, own) -> changes.add(new SystemTxn.Change(recordName(id), Bytes.utf8(String.join("\n", own)))));
        return records.commit(new SystemTxn(List.of(), changes));
    }

    /** Returns whether the member at {@code address} has an https URL. Does not block. */
    public boolean usesTls(PeerAddress address) {
        if (!storesSchemes()) {
            return secured;
        }
        return records.list(RECORD_PREFIX).stream()
                .map(PeerUrls::decode)
                .filter(urls -> address(urls).equals(Optional.of(address)))
                .map(urls -> isHttps(urls.get(0)))
                .reduce(Boolean::logicalOr)
                .orElse(secured);
    }

    /** Returns whether all {@code urls} have the scheme of this member's peer port. */
    public boolean haveOwnScheme(List<String> urls) {
        return urls.stream().allMatch(url -> isHttps(url) == secured);
    }

    private static boolean isHttps(String url) {
        return url.startsWith("https:");
    }

    private static List<String> decode(SystemRecord found) {
        return new String(found.value().unsafeArray(), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    /** Returns the changes that delete the system records with the peer URLs of removed members. */
    List<SystemTxn.Change> leftOf(Set<Long> formerMembers) {
        return formerMembers.stream()
                .map(PeerUrls::recordName)
                .filter(name -> records.get(name).isPresent())
                .map(name -> new SystemTxn.Change(name, null))
                .toList();
    }

    private static String recordName(long memberId) {
        return RECORD_PREFIX + String.format(Locale.ROOT, "%016x", memberId);
    }

    /**
     * Converts a member's peer URLs to its peer address. Returns empty if the list is empty, is too long, or contains
     * an invalid URL. Both http and https are accepted, because the cluster, not the joining member, decides whether
     * peers use TLS.
     */
    public static Optional<PeerAddress> address(List<String> urls) {
        List<Optional<PeerAddress>> addresses =
                urls.stream().sorted().map(PeerUrls::address).toList();
        return addresses.isEmpty() || addresses.size() > URLS_MAX || addresses.contains(Optional.empty())
                ? Optional.empty()
                : addresses.get(0);
    }

    private static Optional<PeerAddress> address(String url) {
        try {
            URI uri = new URI(url);
            boolean known = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            boolean plain = "".equals(uri.getRawPath()) && uri.getRawQuery() == null && !url.contains("@");
            // URI.getHost rejects the underscores that Compose's host names may contain.
            return known && plain && uri.getRawAuthority() != null
                    ? Optional.of(PeerAddress.parse(uri.getRawAuthority())).filter(address -> address.port() > 0)
                    : Optional.empty();
        } catch (URISyntaxException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
