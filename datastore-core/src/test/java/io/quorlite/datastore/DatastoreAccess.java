package io.quorlite.datastore;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.node.MemberNode;
import io.quorlite.internal.node.ReplicationFactory;
import io.quorlite.internal.sql.storage.SqlDatabase;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Gives tests in other packages access to the components behind a {@link MemberStore}. */
public final class DatastoreAccess {
    private DatastoreAccess() {}

    /** Opens a member on a replicated log that the test supplies. */
    public static MemberStore open(DatastoreConfig config, ReplicationFactory replication) throws IOException {
        return open(config, replication, MemberEnvironment.REAL);
    }

    /** Opens a member with the clock, threads and storage that the test supplies. */
    public static MemberStore open(
            DatastoreConfig config, ReplicationFactory replication, MemberEnvironment environment) throws IOException {
        return new MemberStore(MemberNode.open(config, replication, environment));
    }

    public static MemberNode node(MemberStore store) {
        return store.node();
    }

    /** Returns the member's replica of the named SQL database, or null if the member does not know the name. */
    public static @Nullable SqlDatabase database(MemberStore store, String name) {
        return store.node().sql().catalog().database(name);
    }
}
