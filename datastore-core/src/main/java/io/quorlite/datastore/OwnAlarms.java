package io.quorlite.datastore;

import io.quorlite.disk.DiskSpace;
import io.quorlite.members.Alarm.Type;
import io.quorlite.members.FullDisks;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** What this member finds wrong with itself, as long as it is so. Thread-safe. */
record OwnAlarms(
        StoreState state,
        Quota quota,
        IndexQuota index,
        DiskSpace disk,
        FullDisks fullDisks,
        DamagedRows damagedRows,
        NodeFailure failure) {
    /** While the leader's data is on its way. */
    private static final String REBUILDING = Type.CORRUPT + " rebuilding";

    /** Each begins with its {@link Type}, and some say more. */
    List<String> words() {
        List<String> alarms = new ArrayList<>();
        if (quota.isUsedUp(state.size().inUseBytes())) {
            alarms.add(Type.NOSPACE.name());
        }
        if (index.isUsedUp()) {
            alarms.add(Type.NOSPACE + " heap");
        }
        if (disk.status().isFull() || fullDisks.isMajority()) {
            alarms.add(DiskSpace.ALARM);
        }
        if (failure.isCorrupt() || damagedRows.any()) {
            alarms.add(Type.CORRUPT.name());
        } else if (state.outOfService() != null) {
            alarms.add(REBUILDING);
        }
        return alarms;
    }

    Set<Type> types() {
        return words().stream().map(alarm -> Type.valueOf(alarm.split(" ")[0])).collect(Collectors.toUnmodifiableSet());
    }
}
