package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.VersionView;
import io.quorlite.members.ClusterRecords;
import io.quorlite.members.Release;
import java.util.concurrent.CompletableFuture;

/**
 * Access to the cluster version, which is stored in a system record. {@link #view} caches the version for its readers.
 * Thread-safe.
 */
public final class StoredVersion {
    private final ClusterRecords records;
    private final Release assumed;
    private final CompletableFuture<Void> formed = new CompletableFuture<>();
    private final VersionView view;

    /** @param assumed the version to assume while none is stored */
    public StoredVersion(ClusterRecords records, Release assumed) {
        this.records = records;
        this.assumed = assumed;
        this.view = new VersionView(records, assumed, formed);
    }

    public VersionView view() {
        return view;
    }

    boolean exists() {
        return VersionRecords.read(records).isPresent();
    }

    boolean reachesFloor() {
        return VersionRecords.read(records)
                .filter(stored -> stored.compareTo(Release.FLOOR) >= 0)
                .isPresent();
    }

    /**
     * Returns the stored cluster version, or the version passed to the constructor if none is stored.
     * {@link VersionView#current} reflects a change slightly later than this method.
     */
    Release get() {
        return VersionRecords.read(records).orElse(assumed);
    }

    /**
     * Returns whether this member created the cluster as its only member. The cluster version is then this member's
     * software release, even before that version is stored.
     */
    boolean isSoleFounder() {
        return assumed.equals(Release.THIS);
    }

    /**
     * Signals that the cluster has its initial version. Calls of {@link VersionView#reaches} that are waiting for that
     * version then continue.
     */
    void markFormed() {
        formed.complete(null);
    }
}
