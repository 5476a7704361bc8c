package io.quorlite.node.internal.cluster.replicas;

import io.quorlite.datastore.DatastoreConfig;
import org.jspecify.annotations.Nullable;

/**
 * The response to a replica with an empty directory that asks to join. Exactly one of the parts is set.
 *
 * @param invitation the IDs under which the leader has added the replica
 * @param token the join token, in a cluster that has its own CA
 * @param emptyOf the number of replicas that the responder declares, if the responder has no data either; otherwise 0
 * @param refusal why a responder with data has added nothing; otherwise empty
 */
public record JoinResponse(
        DatastoreConfig.@Nullable Invitation invitation,
        @Nullable String token,
        int emptyOf,
        String refusal) {
    public static final String PATH = "/quorlite/replicas/join";

    public static JoinResponse refused(String reason) {
        return new JoinResponse(null, null, 0, reason);
    }

    public static JoinResponse empty(int replicas) {
        return new JoinResponse(null, null, replicas, "");
    }
}
