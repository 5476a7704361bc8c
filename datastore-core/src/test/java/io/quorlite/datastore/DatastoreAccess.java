package io.quorlite.datastore;

import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.node.MemberNode;
import io.quorlite.internal.node.ReplicationFactory;
import io.quorlite.internal.sql.storage.SqlDatabase;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Gives tests in other packages access to the components behind a {@link Datastore}. */
public final class DatastoreAccess {
    private DatastoreAccess() {}

    /** Opens a member on a replicated log that the test supplies. */
    public static Datastore open(DatastoreConfig config, ReplicationFactory replication) throws IOException {
        return open(config, replication, MemberEnvironment.REAL);
    }

    /** Opens a member with the clock, threads and storage that the test supplies. */
    public static Datastore open(DatastoreConfig config, ReplicationFactory replication, MemberEnvironment environment)
            throws IOException {
        return new Datastore(MemberNode.open(config, replication, environment));
    }

    public static MemberNode node(Datastore store) {
        return store.node();
    }

    /** Returns the member's replica of the named SQL database, or null if the member does not know the name. */
    public static @Nullable SqlDatabase database(Datastore store, String name) {
        return store.node().sql().catalog().database(name);
    }
}
