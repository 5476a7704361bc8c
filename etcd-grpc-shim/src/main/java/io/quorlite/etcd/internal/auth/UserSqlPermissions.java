package io.quorlite.etcd.internal.auth;

import io.quorlite.datastore.internal.Logins;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.datastore.internal.auth.Rights;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.server.internal.access.OperationGroup;
import io.quorlite.server.internal.sql.SqlPermissions;

/** The SQL permissions that a user has through etcd's roles, on a connection that proves {@code role}. */
public record UserSqlPermissions(StoreClient client, CallerRole role, Logins logins) implements SqlPermissions {
    @Override
    public SqlPermissions.Level on(String database) {
        Rights rights = client.rights();
        if (rights.mayWriteDatabase(database)) {
            return SqlPermissions.Level.WRITE;
        }
        return rights.mayReadDatabase(database) ? SqlPermissions.Level.READ : SqlPermissions.Level.NONE;
    }

    @Override
    public boolean isAdministrator() {
        // Every caller is root while authentication is disabled, so it must be enabled before and after that check.
        boolean enabled = logins.areNeeded();
        return client.rights().isRoot() && OperationGroup.ADMINISTER.admits(role, enabled && logins.areNeeded());
    }

    @Override
    public void requireAny() {
        client.rights().requireAnyDatabase();
    }
}
