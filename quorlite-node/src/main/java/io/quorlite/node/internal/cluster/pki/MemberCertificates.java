package io.quorlite.node.internal.cluster.pki;

import io.quorlite.datastore.SystemRecords;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A cache of the description of each member's current certificate, which the members publish in the cluster metadata.
 * It is empty until {@link #follow} is called, and then mirrors that metadata. Thread-safe; lookups take no lock.
 */
final class MemberCertificates {
    private volatile Map<String, NodeCertificate> published = Map.of();

    /** Loads the cache from the system records, and reloads it whenever they change. */
    void follow(SystemRecords records) {
        records.listen(() -> read(records));
        read(records);
    }

    private void read(SystemRecords records) {
        published = NodeCertificate.all(records).stream()
                .collect(Collectors.toUnmodifiableMap(NodeCertificate::memberId, Function.identity(), (a, b) -> b));
    }

    /** Returns the member's latest published certificate, or empty if it has published none or was removed. */
    Optional<NodeCertificate> of(long memberId) {
        return Optional.ofNullable(published.get(LeafIdentity.hex(memberId)));
    }
}
