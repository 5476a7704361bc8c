package io.quorlite.datastore.internal.auth;

import io.quorlite.internal.auth.AuthRole;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the effective permissions of one {@link AuthState}'s users. Users with the same roles share an entry. An
 * entry that would exceed the size limit replaces all others. Thread-safe, and a lookup takes no lock.
 */
final class RightsCache {
    /** The heap of one merged permission, apart from its copies of the key. */
    private static final int PERMISSION_BYTES = 256;

    /** The copies of a permission's key: the ends of a readable and of a writable range, and a database's name. */
    private static final int KEY_COPIES = 3;

    private final long bytesMax;
    private volatile SortedMap<String, Rights> byUser = Collections.emptySortedMap(); // replaced, never changed

    // guarded by this
    private final SortedMap<String[], Rights> byRoles = new TreeMap<>(Arrays::compare);
    private long bytes;

    RightsCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns a user's cached permissions, or null if there are none. */
    @Nullable Rights get(String user) {
        return byUser.get(user);
    }

    /**
     * Caches and returns a user's permissions.
     *
     * @param names the sorted names of the user's roles
     * @param roles those of the named roles that exist
     */
    synchronized Rights add(String user, List<String> names, List<AuthRole> roles) {
        String[] key = names.toArray(new String[0]);
        Rights rights = byRoles.get(key);
        if (rights == null) {
            long added = estimate(roles);
            if (bytes + added > bytesMax) {
                byUser = Collections.emptySortedMap();
                byRoles.clear();
                bytes = 0;
            }
            rights = Rights.of(names.contains(AuthState.ROOT), roles);
            byRoles.put(key, rights);
            bytes += added;
        }
        SortedMap<String, Rights> users = new TreeMap<>(byUser);
        users.put(user, rights);
        byUser = users;
        return rights;
    }

    private static long estimate(List<AuthRole> roles) {
        return roles.stream()
                .flatMap(role -> role.permissions().stream())
                .mapToLong(permission ->
                        PERMISSION_BYTES + (long) KEY_COPIES * permission.key().length())
                .sum();
    }
}
