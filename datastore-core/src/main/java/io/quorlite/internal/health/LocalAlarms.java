package io.quorlite.internal.health;

import io.quorlite.internal.failure.NodeFailure;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.membership.FullDisks;
import io.quorlite.internal.storage.disk.DiskSpace;
import io.quorlite.members.Alarm.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Computes this member's NOSPACE and CORRUPT alarms from its current quotas, disk space and data integrity. Each alarm
 * clears automatically when its cause is gone. Thread-safe.
 */
record LocalAlarms(
        StoreState state,
        Quota quota,
        IndexQuota index,
        DiskSpace disk,
        FullDisks fullDisks,
        CorruptRows corruptRows,
        NodeFailure failure) {

    /**
     * Returns the active alarms as text. Each starts with the name of its {@link Type}, optionally followed by a
     * detail.
     */
    List<ActiveAlarm> active() {
        List<ActiveAlarm> alarms = new ArrayList<>();
        if (quota.isExhausted(state.size().inUseBytes())) {
            alarms.add(ActiveAlarm.QUOTA);
        }
        if (index.isExhausted()) {
            alarms.add(ActiveAlarm.HEAP);
        }
        if (disk.status().isFull() || fullDisks.isQuorumFull()) {
            alarms.add(ActiveAlarm.DISK);
        }
        if (failure.isCorrupt() || corruptRows.any()) {
            alarms.add(ActiveAlarm.CORRUPT);
        } else if (state.outOfService() != null) {
            alarms.add(ActiveAlarm.REBUILDING);
        }
        return alarms;
    }

    Set<Type> types() {
        return active().stream().map(ActiveAlarm::type).collect(Collectors.toUnmodifiableSet());
    }
}
