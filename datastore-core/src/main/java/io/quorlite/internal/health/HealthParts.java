package io.quorlite.internal.health;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.MemberAlarms;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.failure.NodeFailure;
import io.quorlite.internal.kv.proposal.SystemCalls;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.membership.FullDisks;
import io.quorlite.internal.membership.VoterSpace;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.sql.common.SpaceLedger.Use;
import io.quorlite.internal.sql.common.WriteRejection;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.disk.DiskSpace;
import io.quorlite.internal.storage.disk.Volume;
import io.quorlite.members.Alarm;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The components that track the health of this member and the cluster: quotas, disk space, corruption and alarms.
 *
 * @param localAlarms the alarms that this member detects about itself
 */
public record HealthParts(
        Quota quota,
        IndexQuota index,
        PrefixQuotas prefixes,
        DiskSpace disk,
        FullDisks fullDisks,
        VoterSpace voterSpace,
        SqlSpace sqlSpace,
        CorruptRows corruptRows,
        LocalAlarms localAlarms,
        MemberAlarms alarms) {

    /** The bytes that an SQL statement is assumed to add, since its real growth is unknown until it has run. */
    private static final long SQL_GROWTH = 64 << 10;

    public static HealthParts of(
            DatastoreConfig config,
            DataDirectory directory,
            Volume volume,
            HeapLimits heap,
            StoreState state,
            Replication replication,
            SystemCalls records,
            ScheduledExecutorService maintenance,
            ScheduledExecutorService timer,
            LongSupplier nanoClock,
            NodeFailure failure)
            throws IOException {
        Quota quota = new Quota(config.quotaBytes());
        IndexQuota index = new IndexQuota(config.name(), heap, state::indexBytes);
        DiskSpace disk = new DiskSpace(
                config.name(),
                volume,
                directory.reserve(),
                maintenance,
                full -> diskFullChanged(full, state, replication, failure));
        FullDisks fullDisks =
                new FullDisks(replication, records, () -> disk.status().isFull());
        CorruptRows corruptRows = new CorruptRows(config.name());
        LocalAlarms localAlarms = new LocalAlarms(state, quota, index, disk, fullDisks, corruptRows, failure);
        MemberAlarms alarms =
                new MemberAlarms(replication, records, localAlarms::types, index::tightHeapBytes, disarmed -> {
                    if (disarmed == Alarm.Type.NOSPACE) {
                        quota.disarm();
                    }
                });
        records.listen(alarms::changed);
        Runnable limitIndex = () -> index.limitTo(alarms.smallestTightHeap());
        records.listen(limitIndex);
        limitIndex.run();
        PrefixQuotas prefixes =
                new PrefixQuotas(config.name(), state, config.requestBytesMax(), heap, timer, nanoClock);
        records.listen(prefixes::reload);
        prefixes.reload();
        VoterSpace voters = new VoterSpace(replication, records);
        return new HealthParts(
                quota,
                index,
                prefixes,
                disk,
                fullDisks,
                voters,
                new SqlSpace(disk, voters, fullDisks),
                corruptRows,
                localAlarms,
                alarms);
    }

    /**
     * Reacts to the disk becoming full, or no longer full. While the disk is full, the member keeps SQLite's WAL small.
     * When it becomes full, the member also compacts the Raft log.
     */
    private static void diskFullChanged(boolean full, StoreState state, Replication replication, NodeFailure failure) {
        try {
            state.minimizeDiskUse(full);
        } catch (DatastoreException stopped) {
            return;
        } catch (RuntimeException e) {
            failure.accept(e);
            return;
        }
        if (full) {
            var unusedCompaction = replication.compactLog(); // best effort; keeps entries that are still needed
        }
    }

    /**
     * Returns the error for a write of {@code growth} bytes if disk space is too low, regardless of quotas; otherwise
     * null.
     */
    public @Nullable DatastoreException diskSpaceError(long growth) {
        if (growth > 0 && fullDisks.isQuorumFull()) {
            return new DatastoreException(
                    Kind.NO_SPACE, "so many members have full disks that no quorum with free disk space remains");
        }
        String reason = disk.rejectionReason(growth);
        return reason == null ? null : new DatastoreException(Kind.NO_SPACE, reason);
    }

    /**
     * Returns why SQL writes are currently rejected (a raised alarm or low disk space), or null if they are allowed.
     * Does not check the SQL size quota.
     */
    public @Nullable WriteRejection sqlWriteRejection() {
        if (alarms.isRaised(Alarm.Type.CORRUPT)) {
            return new WriteRejection(
                    "the CORRUPT alarm is raised: all writes are rejected until it is disarmed", true);
        }
        if (alarms.isRaised(Alarm.Type.NOSPACE)) {
            return new WriteRejection(
                    "the NOSPACE alarm is raised: writes that add data are rejected until it is disarmed", false);
        }
        if (!sqlSpace.ledger().canGrow(SQL_GROWTH)) {
            return sqlSpace.ledger().rejection(Use.GROWTH);
        }
        DatastoreException error = diskSpaceError(SQL_GROWTH);
        return error == null ? null : new WriteRejection(String.valueOf(error.getMessage()), false);
    }

    /** Returns all active alarms as text for the member's status. */
    public List<String> alarmTexts() {
        List<ActiveAlarm> active = localAlarms.active();
        for (Alarm.Type type : Alarm.Type.values()) {
            if (alarms.isRaised(type)) {
                active.add(ActiveAlarm.raised(type));
            }
        }
        return active.stream().map(ActiveAlarm::text).toList();
    }
}
