package io.quorlite.internal.membership;

import io.quorlite.members.ClusterRecords;
import io.quorlite.members.ClusterVersion;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The system record that stores the cluster version. {@link #view} caches the version for its readers. Thread-safe. */
public final class StoredVersion {
    public static final String RECORD = "version/cluster";

    private final ClusterRecords records;
    private final Release assumed;
    private final CompletableFuture<Void> formed = new CompletableFuture<>();
    private final ClusterVersion view;

    /** @param assumed the version to assume while none is stored */
    public StoredVersion(ClusterRecords records, Release assumed) {
        this.records = records;
        this.assumed = assumed;
        this.view = new ClusterVersion(records, assumed, formed);
    }

    /** Returns the stored cluster version. None is stored while a new cluster forms, or if release 0.1 created the cluster. */
    public static Optional<Release> read(ClusterRecords records) {
        return records.get(RECORD).map(StoredVersion::decode);
    }

    private static Release decode(SystemRecord record) {
        String text = new String(record.value().unsafeArray(), StandardCharsets.UTF_8);
        return Release.of(text)
                .orElseThrow(
                        () -> new IllegalStateException("the cluster version record is invalid: " + record.value()));
    }

    /** Returns the change that stores {@code release} as the cluster version. */
    static SystemTxn.Change changeTo(Release release) {
        return new SystemTxn.Change(RECORD, Bytes.utf8(release.toString()));
    }

    public ClusterVersion view() {
        return view;
    }

    boolean exists() {
        return read(records).isPresent();
    }

    /** Returns the stored or else the assumed cluster version. {@link ClusterVersion#current} follows slightly later. */
    Release get() {
        return read(records).orElse(assumed);
    }

    /** Returns whether this member created the cluster alone, so that the cluster version is known before it is stored. */
    boolean isSoleFounder() {
        return assumed.equals(Release.THIS);
    }

    /** Signals that the cluster has its initial version, which releases the callers of {@link ClusterVersion#reaches}. */
    void markFormed() {
        formed.complete(null);
    }
}
