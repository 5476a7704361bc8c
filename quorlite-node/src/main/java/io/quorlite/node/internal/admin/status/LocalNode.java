package io.quorlite.node.internal.admin.status;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.MembershipControl;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The node that this admin API serves.
 *
 * @param tls the context for calling other members with this node's certificate; null for a node without TLS
 * @param certificateEnd supplies the expiry time of the node's certificate
 * @param stop starts an asynchronous graceful shutdown of the process
 */
public record LocalNode(
        String name,
        String version,
        NodeStatus.Addresses addresses,
        MemberStore store,
        SystemRecords records,
        MembershipControl members,
        @Nullable SSLContext tls,
        Supplier<@Nullable Instant> certificateEnd,
        Runnable stop) {
    /**
     * Returns a client for another member's admin API, or empty if its address is unknown or this is a plaintext node.
     */
    public Optional<AdminClient> client(long memberId) {
        SSLContext identity = tls;
        if (identity == null) {
            return Optional.empty();
        }
        return records.get(NodeRecord.recordName(memberId))
                .map(NodeRecord::decode)
                .map(NodeRecord::admin)
                .map(admin -> new AdminClient(Endpoint.parse("https://" + admin), identity));
    }
}
