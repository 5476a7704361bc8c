package io.quorlite.internal.kv.state;

import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.kvstore.index.IndexSize;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.lease.LeaseTable;
import io.quorlite.internal.statemachine.KvStateMachine;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.system.SystemTable;
import io.quorlite.mvcc.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A database and the state machine built from it, which are always replaced together. */
record OpenedStore(Store store, KvStateMachine machine) {
    /**
     * Builds the state machine of a newly opened store. Abandons the store on failure, such as if it belongs to another
     * cluster.
     */
    static OpenedStore of(Store store, Path file, long clusterId, List<Bytes> trackedPrefixes) throws IOException {
        try {
            requireCluster(store, file, clusterId);
            store.track(trackedPrefixes);
            return new OpenedStore(store, machineOver(store));
        } catch (IOException | RuntimeException e) {
            store.abandon();
            throw e;
        }
    }

    /** Returns the estimated heap bytes of the key index and the lease table. */
    long indexBytes() {
        LeaseTable leases = machine.leases();
        return store.indexBytes() + IndexSize.ofLeases(leases.size(), leases.attachedKeys());
    }

    private static void requireCluster(Store store, Path file, long clusterId) throws IOException {
        StorePosition position = store.position();
        if (position.clusterId() == 0) {
            store.begin();
            store.clusterId(clusterId);
            store.commit(position.appliedIndex(), position.appliedTerm(), position.stateHash());
        } else if (position.clusterId() != clusterId) {
            throw new IOException(
                    "the database " + file + " belongs to cluster " + MemberIdentity.hex(position.clusterId())
                            + ", but this member belongs to cluster " + MemberIdentity.hex(clusterId));
        }
    }

    private static KvStateMachine machineOver(Store store) {
        LeaseTable leases = new LeaseTable();
        store.restoreLeases(leases::grant, (key, lease) -> leases.attach(lease, key));
        return KvStateMachine.over(
                store.keySpace(),
                store,
                store,
                store,
                leases,
                SystemTable.of(store.takeRecords()),
                store.position().stateHash());
    }
}
