package io.quorlite.internal.kv.state;

import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.storage.bundle.Bundle;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;

/** Reads and verifies snapshot files. Takes no lock of the member's own database. Thread-safe. */
public final class SnapshotInspector {
    private final Store.Factory stores;
    private final LongSupplier appliedIndex;

    SnapshotInspector(Store.Factory stores, LongSupplier appliedIndex) {
        this.stores = stores;
        this.appliedIndex = appliedIndex;
    }

    /** Verifies the key-value database of the snapshot {@code copy} for a later installation. */
    Store.VerifiedCopy prepare(Path copy) throws IOException {
        return stores.prepare(copy);
    }

    /** Returns the table of contents of the SQL databases that are appended to the snapshot file {@code copy}. */
    public Bundle sqlBundleOf(Path copy) throws IOException {
        return stores.appendedDatabases(copy);
    }

    /** Returns the applied index of a snapshot's key-value database, or 0 if it cannot be read. */
    public long appliedIndexOf(Path copy) throws IOException {
        StorePosition position = stores.position(copy);
        return position == null ? 0 : position.appliedIndex();
    }

    /** Returns the system records stored in the snapshot file {@code copy}. */
    List<SystemRecord> records(Path copy) throws IOException {
        return stores.records(copy);
    }

    /** Verifies a snapshot as its receiver would, throttled so as not to slow down other work. */
    public void verify(Path copy) throws IOException {
        stores.verify(copy, Throttle.whileWriting(appliedIndex));
    }
}
