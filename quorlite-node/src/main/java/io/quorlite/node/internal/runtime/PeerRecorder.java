package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.host.config.DataFolder;
import java.io.IOException;

/**
 * Keeps the {@link Peers} file of a node without a cluster CA, so that the node does not restore a second cluster after
 * it has lost its data. Not thread-safe.
 */
final class PeerRecorder implements Runnable {
    private final DataFolder folder;
    private final Datastore store;
    private Peers recorded;

    PeerRecorder(DataFolder folder, Datastore store) throws IOException {
        this.folder = folder;
        this.store = store;
        this.recorded = Peers.read(folder);
    }

    @Override
    public void run() {
        try {
            Peers now = Peers.of(store, recorded);
            if (!now.others().equals(recorded.others())) {
                now.write(folder);
                recorded = now;
            }
        } catch (IOException | DatastoreException e) {
            Loggers.getLogger(PeerRecorder.class).debug("cannot record the peers yet", e);
        }
    }
}
