package io.quorlite.datastore;

import io.quorlite.directory.DataDirectory;
import io.quorlite.directory.MemberIdentity;
import io.quorlite.replication.Replication;
import java.io.IOException;

/** Creates a member's replicated log. Tests substitute their own implementation. */
interface ReplicationFactory {
    /** Returns this member's replicated log, not yet started. */
    Replication create(DatastoreConfig config, MemberIdentity identity, DataDirectory directory) throws IOException;
}
