package io.quorlite.datastore.internal;

import io.quorlite.backup.Backup;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import java.io.IOException;
import java.nio.file.Path;

/** Connects the static methods of {@link Datastore} to {@link MemberStore}. */
public final class StoreProvider implements Datastore.Provider {
    @Override
    public Datastore open(DatastoreConfig config) throws IOException {
        return MemberStore.open(config);
    }

    @Override
    public Backup restore(Path backup, DatastoreConfig config, long seen, long bumpRevision) throws IOException {
        return MemberStore.restore(backup, config, seen, bumpRevision);
    }
}
