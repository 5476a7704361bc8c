package io.quorlite.internal.auth;

import io.quorlite.datastore.internal.auth.Permission;
import io.quorlite.mvcc.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A role as stored in the cluster metadata.
 *
 * @param created the auth revision at which the role was created
 * @param permissions sorted by key
 */
public record AuthRole(String name, long created, List<Permission> permissions) {
    public AuthRole {
        permissions = List.copyOf(permissions);
    }

    /** Returns a copy with the given permission, which replaces any permission for the same key range. */
    public AuthRole with(Permission permission) {
        List<Permission> more = new ArrayList<>(without(permission.key(), permission.rangeEnd()).permissions);
        more.add(permission);
        more.sort(Comparator.comparing(Permission::key));
        return new AuthRole(name, created, more);
    }

    public AuthRole without(Bytes key, Bytes rangeEnd) {
        return new AuthRole(
                name,
                created,
                permissions.stream()
                        .filter(one -> !(one.key().equals(key) && one.rangeEnd().equals(rangeEnd)))
                        .toList());
    }
}
