package io.quorlite.datastore.internal;

import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.internal.auth.AuthBackup;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.internal.etcdformat.EtcdReader;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.system.DatabaseBackup;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The users, roles and SQL databases of a cluster or a backup: what a restore can replace besides keys and leases.
 *
 * @param authRecorded whether users, roles or authentication were ever configured
 * @param databases the names of the SQL databases, sorted
 */
public record StoreContents(
        boolean authRecorded, boolean authEnabled, List<String> users, List<String> roles, List<String> databases) {
    public static StoreContents of(List<SystemRecord> records) {
        AuthState auth = AuthState.of(records);
        return new StoreContents(
                !AuthBackup.of(records).isEmpty(),
                auth.isEnabled(),
                auth.users(),
                auth.roles(),
                DatabaseBackup.names(records).values().stream().sorted().toList());
    }

    /**
     * Reads the names of the users, roles and SQL databases, and the authentication setting, from a backup or an etcd
     * snapshot.
     */
    public static StoreContents of(Path file) throws IOException {
        if (!EtcdSnapshot.isEtcdSnapshot(file)) {
            return of(StoreFile.records(DataDirectory.checkedAbsolutePath(file)));
        }
        try (EtcdReader snapshot = EtcdReader.open(file)) {
            return of(snapshot.users());
        }
    }
}
