package io.quorlite.internal.node;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.directory.MemberIdentity;
import java.io.IOException;

/** Creates a member's replicated log. Tests substitute their own implementation. */
public interface ReplicationFactory {
    /** Returns this member's replicated log, not yet started. */
    Replication create(DatastoreConfig config, MemberIdentity identity, DataDirectory directory) throws IOException;
}
