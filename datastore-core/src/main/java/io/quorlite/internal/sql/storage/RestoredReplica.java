package io.quorlite.internal.sql.storage;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.write.ConversionPermit;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state of a replica that release 0.5 or earlier restored, until its conversion gives it a checksum. Every database
 * has this object, and most never {@link #lacksChecksum lack a checksum}. Thread-safe.
 */
public final class RestoredReplica {
    private final OnDemandDatabase file;
    private final SqlDatabase.Environment environment;
    private final CountDownLatch checked = new CountDownLatch(1);
    private volatile boolean lacksChecksum;
    private volatile @Nullable Long checksum;
    private volatile ConversionPermit permit = ConversionPermit.UNCHECKED;

    RestoredReplica(OnDemandDatabase file, SqlDatabase.Environment environment) {
        this.file = file;
        this.environment = environment;
    }

    /** Returns whether the replica awaits its conversion. Does not block. */
    public boolean lacksChecksum() {
        return lacksChecksum;
    }

    void setLacksChecksum(boolean lacks) {
        lacksChecksum = lacks;
        if (!lacks) {
            checked.countDown();
        }
    }

    /** Returns the checksum that the pages had at the first call, or null if the replica was converted before then. */
    public @Nullable Long checksum() throws IOException {
        if (checksum == null) {
            OpenDatabase open = file.acquire();
            try {
                long computed = open.replica().computeChecksum();
                checksum = open.replica().isRestoredWithoutChecksum() ? computed : null;
            } finally {
                file.release();
            }
        }
        return checksum;
    }

    public ConversionPermit permit() {
        return permit;
    }

    public void setPermit(ConversionPermit decided) {
        permit = decided;
        checked.countDown();
    }

    /** Returns whether the members' vote keeps the database from accepting writes. */
    public boolean isDenied() {
        return lacksChecksum() && permit.kind() == ConversionPermit.Kind.DENIED;
    }

    /** Waits for the first result of the vote, for at most the request timeout. */
    void awaitVote() throws SqlFailure {
        try {
            var unused = lacksChecksum() && checked.await(environment.outcomeNanosMax(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlFailure.cancelled();
        }
    }

    /** Converts the database on all members. This member must be the leader. */
    public void convert() throws SqlFailure {
        OpenDatabase open = file.acquire();
        try {
            open.leader().commitEmpty(environment.seeds().getAsLong());
        } finally {
            file.release();
        }
    }
}
