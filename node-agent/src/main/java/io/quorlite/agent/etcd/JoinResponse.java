package io.quorlite.agent.etcd;

import io.quorlite.agent.etcd.peer.PeerRoutes.Reply;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.node.internal.support.http.Json;
import org.jspecify.annotations.Nullable;

/**
 * The response to a replica with an empty directory that asks to join. Exactly one of the parts is set.
 *
 * @param invitation the IDs under which the leader has added the replica
 * @param emptyOf the number of replicas that the responder's {@code --quorlite-replicas} declares, if the responder has
 *     no data either; otherwise 0
 * @param refusal why a responder with data has added nothing; otherwise empty
 */
record JoinResponse(DatastoreConfig.@Nullable Invitation invitation, int emptyOf, String refusal) {
    static final String PATH = "/quorlite/replicas/join";

    static JoinResponse refused(String reason) {
        return new JoinResponse(null, 0, reason);
    }

    Reply reply() {
        return Reply.text(200, Json.write(this));
    }
}
