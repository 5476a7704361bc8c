package io.quorlite.auth;

import io.quorlite.system.SystemRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What of the cluster's records is a part of backups: users and roles, and nothing else. Stateless. */
public final class AuthBackup {
    private AuthBackup() {}

    /** The records that a backup has of those of a store. */
    public static List<SystemRecord> of(List<SystemRecord> records) {
        return records.stream()
                .filter(record -> AuthState.isOneOf(record.name()))
                .toList();
    }

    /** Returns the record that a backup of these records needs so that restoring it turns authentication off; none if it has one. */
    public static List<SystemRecord> missingState(List<SystemRecord> records) {
        return state(records) != null
                ? List.of()
                : List.of(new SystemRecord(AuthRecords.STATE, AuthRecords.encode(AuthSwitch.OFF), 1));
    }

    /**
     * The records of a store whose data is replaced by a backup's: its own, with users and roles as they were then. Those of
     * before stay where the backup knows of none, as it is older than they are: nothing opens by itself. What callers have
     * proved does not count any more, and a change that was planned before does not happen.
     *
     * @param former all records of the store
     * @param backup what the backup has of them
     */
    public static List<SystemRecord> restored(List<SystemRecord> former, List<SystemRecord> backup) {
        SystemRecord then = state(backup);
        if (then == null) {
            return former;
        }
        List<SystemRecord> restored = new ArrayList<>(former.stream()
                .filter(record -> !AuthState.isOneOf(record.name()))
                .toList());
        for (SystemRecord record : backup) {
            restored.add(record == then ? after(state(former), then) : record);
        }
        return restored;
    }

    private static SystemRecord after(@Nullable SystemRecord former, SystemRecord then) {
        AuthSwitch was = former == null ? AuthSwitch.OFF : AuthRecords.decodeSwitch(former.value());
        AuthSwitch is = AuthRecords.decodeSwitch(then.value());
        long revision = Math.max(was.revision(), is.revision()) + 1;
        AuthSwitch next = new AuthSwitch(is.enabled(), revision, is.enabled() ? revision : 0, is.rootRevoked());
        long version = Math.max(former == null ? 0 : former.version(), then.version()) + 1;
        return new SystemRecord(then.name(), AuthRecords.encode(next), version);
    }

    private static @Nullable SystemRecord state(List<SystemRecord> records) {
        return records.stream()
                .filter(record -> record.name().equals(AuthRecords.STATE))
                .findFirst()
                .orElse(null);
    }
}
