package io.quorlite.internal.auth;

import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.system.SystemRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the system records that belong in a backup, and restores them. These are only the users, the roles and the
 * authentication setting. Stateless.
 */
public final class AuthBackup {
    private AuthBackup() {}

    /** Returns the system records that go into a backup: the users, the roles and the authentication setting. */
    public static List<SystemRecord> of(List<SystemRecord> records) {
        return records.stream()
                .filter(record -> AuthState.isOneOf(record.name()))
                .toList();
    }

    /**
     * Returns a system record that says "authentication disabled", to be added to a backup whose {@code records} have
     * no authentication setting. Without that record, the cluster that the backup is restored into would keep its own
     * setting. Returns an empty list if {@code records} already has a setting.
     */
    public static List<SystemRecord> missingState(List<SystemRecord> records) {
        return state(records) != null
                ? List.of()
                : List.of(new SystemRecord(AuthRecords.STATE, AuthRecords.encode(AuthSetting.OFF), 1));
    }

    /**
     * Returns the system records that a store has after a restore. The users, roles and authentication setting come
     * from the backup; the store keeps its other records.
     *
     * <p>Existing logins become invalid, and an {@link AuthChange} that was prepared before the restore fails its
     * version check. A backup that predates authentication has no such setting. The store then keeps its own users and
     * roles, so that a restore never disables authentication by accident.
     *
     * @param former all system records of the store before the restore
     * @param backup the system records in the backup
     */
    public static List<SystemRecord> restored(List<SystemRecord> former, List<SystemRecord> backup) {
        SystemRecord backupSetting = state(backup);
        if (backupSetting == null) {
            return former;
        }
        List<SystemRecord> restored = new ArrayList<>(former.stream()
                .filter(record -> !AuthState.isOneOf(record.name()))
                .toList());
        for (SystemRecord record : backup) {
            restored.add(record == backupSetting ? after(state(former), backupSetting) : record);
        }
        return restored;
    }

    private static SystemRecord after(@Nullable SystemRecord former, SystemRecord backupSetting) {
        AuthSetting was = former == null ? AuthSetting.OFF : AuthRecords.decodeSetting(former.value());
        AuthSetting is = AuthRecords.decodeSetting(backupSetting.value());
        long revision = Math.max(was.revision(), is.revision()) + 1;
        AuthSetting next = new AuthSetting(is.enabled(), revision, is.enabled() ? revision : 0, is.rootRevoked());
        long version = Math.max(former == null ? 0 : former.version(), backupSetting.version()) + 1;
        return new SystemRecord(backupSetting.name(), AuthRecords.encode(next), version);
    }

    private static @Nullable SystemRecord state(List<SystemRecord> records) {
        return records.stream()
                .filter(record -> record.name().equals(AuthRecords.STATE))
                .findFirst()
                .orElse(null);
    }
}
