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
 * What a member knows of its own state, and of the others': room, damage, alarms.
 *
 * @param own what this member finds wrong with itself
 */
record HealthParts(
        Quota quota,
        IndexQuota index,
        DiskSpace disk,
        FullDisks fullDisks,
        DamagedRows damagedRows,
        OwnAlarms own,
        Alarms alarms) {
    /** Behind the name of an alarm that does not end by itself. */
    private static final String RAISED = " until disarmed";

    /** Nobody knows what a statement adds before it has run. */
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
        Alarms alarms = new Alarms(replication, records, own::types);
        records.listen(alarms::changed);
        return new HealthParts(quota, index, disk, fullDisks, damagedRows, own, alarms);
    }

    /** A full disk: logs are kept short, for there is no room to let them grow. */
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
            var unusedCut = replication.compactLog(); // as far as nobody needs it; what it says makes no difference
            if (replication.status().isLeader()) {
                // To one with room, maybe; with none left, a leader is in the way.
                var unusedHandover = replication.transferLeadership(0);
            }
        }
    }

    /** Why disks are too full for so much more, whatever the quota says; null if they are not. */
    @Nullable DatastoreException roomRefusal(long growth) {
        if (growth > 0 && fullDisks.isMajority()) {
            return new DatastoreException(
                    Kind.NO_SPACE, "the disks of so many members are full that no majority has room");
        }
        String noRoom = disk.refusal(growth);
        return noRoom == null ? null : new DatastoreException(Kind.NO_SPACE, noRoom);
    }

    /** What SQL databases may take for what the log brings. */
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

    /** Why SQL databases take no changes, whatever their quota says; null where they do. */
    @Nullable WriteRefusal sqlRefusal() {
        if (alarms.isRaised(Alarm.Type.CORRUPT)) {
            return new WriteRefusal("the alarm CORRUPT is raised: nothing is changed until it is disarmed", true);
        }
        if (alarms.isRaised(Alarm.Type.NOSPACE)) {
            return new WriteRefusal("the alarm NOSPACE is raised: nothing may grow until it is disarmed", false);
        }
        DatastoreException refusal = roomRefusal(SQL_GROWTH);
        return refusal == null ? null : new WriteRefusal(String.valueOf(refusal.getMessage()), false);
    }

    /** All alarms, as a status shows them. */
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
