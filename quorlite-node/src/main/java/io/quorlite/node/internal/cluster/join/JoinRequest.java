package io.quorlite.node.internal.cluster.join;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The request that a joining node sends after it has verified the cluster's certificate. This is untrusted input: any
 * field may be null or invalid until {@link Admissions} has validated it.
 *
 * @param tokenId the token's ID, such as {@code k3x9q2}
 * @param secret the token's secret, in Base64url
 * @param certificateRequest a PKCS#10 request, as Base64-encoded DER
 * @param name the requested node name
 * @param peerAddress the address at which other members will reach the node
 * @param hosts additional IP addresses and host names for the node's certificate
 * @param clientUrls the client URLs that the node will advertise
 * @param version the node's software version
 * @param clockMillis the node's wall clock time when it sent the request
 * @param diskFreeBytes the free space on the node's data disk
 * @param timeoutSeconds the time after which the node gives up and the cluster rolls the join back
 * @param arbiter whether the node joins as an arbiter
 */
public record JoinRequest(
        @Nullable String tokenId,
        @Nullable String secret,
        @Nullable String certificateRequest,
        @Nullable String name,
        @Nullable String peerAddress,
        @Nullable List<String> hosts,
        @Nullable List<String> clientUrls,
        @Nullable String version,
        @Nullable String failureDomain,
        int weight,
        long clockMillis,
        long diskFreeBytes,
        int timeoutSeconds,
        boolean arbiter) {
    public static final String PATH = "/v1/join";

    /** Returns a description that omits the secret. */
    @Override
    public String toString() {
        return "join of " + name + " at " + peerAddress + " with token " + tokenId;
    }
}
