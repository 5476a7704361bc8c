package io.quorlite.datastore;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.directory.DataDirectory;
import io.quorlite.disk.DiskSpace;
import io.quorlite.disk.Volume;
import io.quorlite.members.Alarm;
import io.quorlite.members.Alarms;
import io.quorlite.members.FullDisks;
import io.quorlite.replication.Replication;
import io.quorlite.sql.LogRoom;
import io.quorlite.sql.WriteRefusal;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * The components that track the health of this member and the cluster: quotas, disk space, corruption and alarms.
 *
 * @param own the alarms that this member detects about itself
 */
record HealthParts(
        Quota quota,
        IndexQuota index,
        DiskSpace disk,
        FullDisks fullDisks,
        DamagedRows damagedRows,
        OwnAlarms own,
        Alarms alarms) {
    /** The suffix for the name of an alarm that does not clear automatically. */
    private static final String RAISED = " until disarmed";

    /** The bytes that an SQL statement is assumed to add, since its real growth is unknown until it has run. */
    private static final long SQL_GROWTH = 64 << 10;

    static HealthParts of(
            DatastoreConfig config,
            DataDirectory directory,
            Volume volume,
            HeapLimits heap,
            StoreState state,
            Replication replication,
            SystemCalls records,
            ScheduledExecutorService maintenance,
            NodeFailure failure)
            throws IOException {
        Quota quota = new Quota(config.quotaBytes());
        IndexQuota index = new IndexQuota(config.name(), heap, state::indexBytes);
        DiskSpace disk = new DiskSpace(
                config.name(),
                volume,
                directory.reserve(),
                maintenance,
                full -> spareDisk(full, state, replication, failure));
        FullDisks fullDisks =
                new FullDisks(replication, records, () -> disk.status().isFull());
        DamagedRows damagedRows = new DamagedRows(config.name());
        OwnAlarms own = new OwnAlarms(state, quota, index, disk, fullDisks, damagedRows, failure);
        Alarms alarms = new Alarms(replication, records, own::types, index::tightHeapBytes); records.listen(alarms::changed);
Runnable limitIndex = () -> index.limitTo(alarms.smallestTightHeap());
records.listen(limitIndex);
limitIndex.run();
        return new HealthParts(quota, index, disk, fullDisks, damagedRows, own, alarms);
    }

    /**
     * Reacts to the disk becoming full, or no longer full. While it is full, the WAL and the Raft log are kept short.
     */
    private static void spareDisk(boolean full, StoreState state, Replication replication, NodeFailure failure) {
        try {
            state.spareDisk(full);
        } catch (DatastoreException stopped) {
            return;
        } catch (RuntimeException e) {
            failure.accept(e);
            return;
        }
        if (full) {
            var unusedCut = replication.compactLog(); // best effort; keeps entries that are still needed
            if (replication.status().isLeader()) {
                // Another member may have free space, and a leader without any blocks the cluster.
                var unusedHandover = replication.transferLeadership(0);
            }
        }
    }

    /**
     * Returns the error for a write of {@code growth} bytes if disk space is too low, regardless of quotas; otherwise
     * null.
     */
    @Nullable DatastoreException roomRefusal(long growth) {
        if (growth > 0 && fullDisks.isMajority()) {
            return new DatastoreException(
                    Kind.NO_SPACE, "so many members have full disks that no quorum with free disk space remains");
        }
        String noRoom = disk.refusal(growth);
        return noRoom == null ? null : new DatastoreException(Kind.NO_SPACE, noRoom);
    }

    /** Returns the view of free disk space that SQL databases use when they apply log entries. */
    LogRoom logRoom() {
        return new LogRoom() {
            @Override
            public long freeBytes() {
                return disk.freeBytes();
            }

            @Override
            public boolean isSpent() {
                return disk.isSpent();
            }
        };
    }

    /**
     * Returns the reason (an alarm or low disk space, not the quota) why SQL writes are rejected, or null if they are
     * allowed.
     */
    @Nullable WriteRefusal sqlRefusal() {
        if (alarms.isRaised(Alarm.Type.CORRUPT)) {
            return new WriteRefusal("the CORRUPT alarm is raised: all writes are rejected until it is disarmed", true);
        }
        if (alarms.isRaised(Alarm.Type.NOSPACE)) {
            return new WriteRefusal(
                    "the NOSPACE alarm is raised: writes that add data are rejected until it is disarmed", false);
        }
        DatastoreException refusal = roomRefusal(SQL_GROWTH);
        return refusal == null ? null : new WriteRefusal(String.valueOf(refusal.getMessage()), false);
    }

    /** Returns all active alarms as text for the member's status. */
    List<String> words() {
        List<String> words = own.words();
        for (Alarm.Type type : Alarm.Type.values()) {
            if (alarms.isRaised(type)) {
                words.add(type + RAISED);
            }
        }
        return List.copyOf(words);
    }
}
