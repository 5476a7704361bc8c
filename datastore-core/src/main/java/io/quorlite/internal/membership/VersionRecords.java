package io.quorlite.internal.membership;

import io.quorlite.members.ClusterRecords;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The names and the encoding of the system records that hold the cluster version. */
public final class VersionRecords {
    public static final String VERSION = "version/cluster";

    /** The record that exists while a {@link VersionPoll} tries to raise the cluster version. */
    public static final String POLL = "version/call";

    private VersionRecords() {}

    /**
     * Returns the stored cluster version. None is stored while a new cluster forms, or if release 0.1 created the
     * cluster.
     */
    public static Optional<Release> read(ClusterRecords records) {
        return records.get(VERSION).map(VersionRecords::decode);
    }

    public static Release decode(SystemRecord record) {
        String text = new String(record.value().unsafeArray(), StandardCharsets.UTF_8);
        return Release.of(text)
                .orElseThrow(
                        () -> new IllegalStateException("the cluster version record is invalid: " + record.value()));
    }

    /** Returns the record for a new database whose initial members are all known to run this release. */
    public static SystemRecord ofThisRelease() {
        return new SystemRecord(VERSION, Bytes.utf8(Release.THIS.toString()), 1);
    }

    /** Returns the change that stores {@code release} as the cluster version. */
    static SystemTxn.Change changeTo(Release release) {
        return new SystemTxn.Change(VERSION, Bytes.utf8(release.toString()));
    }
}
