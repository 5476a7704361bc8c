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
     * The alarm text while this member's database is corrupt or diverged and is waiting to be replaced by the leader's
     * snapshot.
     */
    private static final String REBUILDING = Type.CORRUPT + " rebuilding";

    /**
     * Returns the active alarms as text. Each starts with the name of its {@link Type}, optionally followed by a
     * detail.
     */
    List<String> texts() {
        List<String> alarms = new ArrayList<>();
        if (quota.isExhausted(state.size().inUseBytes())) {
            alarms.add(Type.NOSPACE.name());
        }
        if (index.isExhausted()) {
            alarms.add(Type.NOSPACE + " heap");
        }
        if (disk.status().isFull() || fullDisks.isQuorumFull()) {
            alarms.add(DiskSpace.ALARM);
        }
        if (failure.isCorrupt() || corruptRows.any()) {
            alarms.add(Type.CORRUPT.name());
        } else if (state.outOfService() != null) {
            alarms.add(REBUILDING);
        }
        return alarms;
    }

    Set<Type> types() {
        return texts().stream().map(alarm -> Type.valueOf(alarm.split(" ")[0])).collect(Collectors.toUnmodifiableSet());
    }
}
