package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.VersionView;
import io.quorlite.members.Release;
import java.util.concurrent.CompletableFuture;

/** A feature that members of {@link Release#FLOOR} lack, with the release that introduced it. */
public enum Feature {
    /** An SQL database records the form of its dates, and the leader enforces the record. */
    DATE_CLASS(0, 7),
    /** Each voter reports the disk space that it has left for SQL databases. */
    SQL_SPACE_REPORTS(0, 7);

    private final int major;
    private final int minor;

    Feature(int major, int minor) {
        this.major = major;
        this.minor = minor;
    }

    public Release since() {
        return new Release(major, minor);
    }

    /** Returns whether a member or a cluster of the given version has this feature. */
    public boolean isIn(Release version) {
        return version.compareTo(since()) >= 0;
    }

    /**
     * Returns whether all members support this feature, as far as this member has applied the log. Only reads a field.
     */
    public boolean isEnabled(VersionView cluster) {
        return cluster.isAtLeast(major, minor);
    }

    /** Completes with whether all members support this feature. Catches up first; see {@link VersionView#reaches}. */
    public CompletableFuture<Boolean> check(VersionView cluster) {
        return cluster.reaches(major, minor);
    }
}
