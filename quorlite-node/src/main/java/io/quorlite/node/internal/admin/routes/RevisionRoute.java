package io.quorlite.node.internal.admin.routes;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.support.records.DatastoreWaits;

/**
 * Raises the cluster's revision and compacts its history, so that clients that switch over from another store relist.
 * Blocks.
 */
public record RevisionRoute(MemberStore store) {
    public static final String PATH = "/v1/revision";

    /**
     * The body of both the request, where it holds the target revision, and the response, where it holds the revision
     * reached.
     */
    public record Raised(long revision) {}

    Object handle(AdminRequest request) throws InterruptedException {
        long wanted = request.body(Raised.class).revision();
        return new Raised(
                DatastoreWaits.awaitResult(store.client(Caller.HOST).raiseRevision(wanted), "raising the revision"));
    }
}
