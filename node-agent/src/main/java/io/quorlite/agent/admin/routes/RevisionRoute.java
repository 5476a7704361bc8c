package io.quorlite.agent.admin.routes;

import io.quorlite.agent.admin.server.AdminRequest;
import io.quorlite.agent.support.records.DatastoreWaits;
import io.quorlite.auth.Caller;
import io.quorlite.datastore.Datastore;

/** Raises the cluster's revision and compacts its history, so that the clients of another store relist. Blocks. */
public record RevisionRoute(Datastore store) {
    public static final String PATH = "/v1/revision";

    /** The revision to reach in a request, and the one that was reached in a response. */
    public record Raised(long revision) {}

    Object handle(AdminRequest request) throws InterruptedException {
        long wanted = request.body(Raised.class).revision();
        return new Raised(
                DatastoreWaits.awaitResult(store.client(Caller.HOST).raiseRevision(wanted), "raising the revision"));
    }
}
