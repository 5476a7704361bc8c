package io.quorlite.datastore.internal.auth;

import io.quorlite.common.internal.HeapBudget;
import io.quorlite.internal.auth.AuthRecords;
import io.quorlite.internal.auth.AuthRole;
import io.quorlite.internal.auth.AuthSetting;
import io.quorlite.internal.auth.NameEscaping;
import io.quorlite.internal.auth.User;
import io.quorlite.internal.auth.User.Grant;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The users, the roles and whether authentication is enabled, as of one log index. This state is derived from the
 * system records and is the same on every replica. Immutable and thread-safe.
 */
public final class AuthState {
    /** The initial state: no users, no roles, authentication disabled. */
    public static final AuthState NONE =
            new AuthState(0, AuthSetting.OFF, Collections.emptySortedMap(), Collections.emptySortedMap());

    static final String ROOT = "root";

    private static final int CACHE_HEAP_DIVISOR = 16;

    private final long version;
    private final AuthSetting state;
    private final SortedMap<String, User> users;
    private final SortedMap<String, AuthRole> roles;

    private final RightsCache cache = new RightsCache(HeapBudget.bytes() / CACHE_HEAP_DIVISOR);

    private AuthState(
            long version, AuthSetting state, SortedMap<String, User> users, SortedMap<String, AuthRole> roles) {
        this.version = version;
        this.state = state;
        this.users = users;
        this.roles = roles;
    }

    /** Builds the auth state from system records. Records that are unrelated to authentication are ignored. */
    public static AuthState of(Collection<SystemRecord> records) {
        AuthState read = NONE;
        SortedMap<String, User> users = new TreeMap<>();
        SortedMap<String, AuthRole> roles = new TreeMap<>();
        for (SystemRecord record : records) {
            String name = record.name();
            if (name.startsWith(AuthRecords.USER)) {
                User user = user(name, record.value());
                users.put(user.name(), user);
            } else if (name.startsWith(AuthRecords.ROLE)) {
                AuthRole role = role(name, record.value());
                roles.put(role.name(), role);
            } else if (name.equals(AuthRecords.STATE)) {
                read = new AuthState(
                        record.version(), AuthRecords.decodeSetting(record.value()), read.users, read.roles);
            }
        }
        return new AuthState(read.version, read.state, users, roles);
    }

    /** Returns whether the system record with this name is part of the auth state. */
    public static boolean isOneOf(String record) {
        return record.startsWith(AuthRecords.PREFIX);
    }

    /** Returns the auth state after the given system record has been written. */
    public AuthState with(SystemRecord written) {
        String name = written.name();
        if (name.startsWith(AuthRecords.USER)) {
            User user = user(name, written.value());
            return new AuthState(version, state, changed(users, user.name(), user), roles);
        }
        if (name.startsWith(AuthRecords.ROLE)) {
            AuthRole role = role(name, written.value());
            return new AuthState(version, state, users, changed(roles, role.name(), role));
        }
        return name.equals(AuthRecords.STATE)
                ? new AuthState(written.version(), AuthRecords.decodeSetting(written.value()), users, roles)
                : this;
    }

    /** Returns the auth state after the deletion of the system record with this name. */
    public AuthState without(String name) {
        if (name.startsWith(AuthRecords.USER)) {
            return new AuthState(version, state, changed(users, nameIn(name, AuthRecords.USER), null), roles);
        }
        if (name.startsWith(AuthRecords.ROLE)) {
            return new AuthState(version, state, users, changed(roles, nameIn(name, AuthRecords.ROLE), null));
        }
        return name.equals(AuthRecords.STATE) ? new AuthState(0, AuthSetting.OFF, users, roles) : this;
    }

    private static User user(String record, Bytes value) {
        return AuthRecords.decodeUser(nameIn(record, AuthRecords.USER), value);
    }

    private static AuthRole role(String record, Bytes value) {
        return AuthRecords.decodeRole(nameIn(record, AuthRecords.ROLE), value);
    }

    private static String nameIn(String record, String prefix) {
        return NameEscaping.decode(record.substring(prefix.length()));
    }

    private static <T> SortedMap<String, T> changed(SortedMap<String, T> map, String name, @Nullable T value) {
        SortedMap<String, T> copy = new TreeMap<>(map);
        if (value == null) {
            copy.remove(name);
        } else {
            copy.put(name, value);
        }
        return copy;
    }

    /** Returns whether authentication is enabled. */
    public boolean isEnabled() {
        return state.enabled();
    }

    /**
     * Returns the auth revision, which starts at 1 and grows with changes to users, roles and the authentication
     * setting.
     */
    public long revision() {
        return state.revision();
    }

    public Rights rights(Caller caller) {
        if (!state.enabled() || caller instanceof Caller.Host) {
            return Rights.ALL;
        }
        if (!(caller instanceof Caller.User named)) {
            return Rights.NOBODY;
        }
        User user = users.get(named.name());
        if (user == null) {
            return Rights.UNKNOWN;
        }
        return isCurrent(named) ? rights(user) : Rights.STALE;
    }

    /**
     * Returns whether the caller's login is still valid: the user exists, and the login is not older than the user's
     * creation, the last password change or the enabling of authentication.
     */
    public boolean isCurrent(Caller.User caller) {
        User user = users.get(caller.name());
        return user != null && user.changed() <= caller.since() && state.since() <= caller.since();
    }

    private Rights rights(User user) {
        Rights known = cache.get(user.name());
        if (known != null) {
            return known;
        }
        List<AuthRole> given = new ArrayList<>();
        List<String> names = rolesOf(user);
        for (String name : names) {
            AuthRole role = roles.get(name);
            if (role != null) {
                given.add(role);
            }
        }
        return cache.add(user.name(), names, given);
    }

    /** Returns the names of all users, sorted. */
    public List<String> users() {
        return List.copyOf(users.keySet());
    }

    /** Returns the names of all roles, sorted. */
    public List<String> roles() {
        return List.copyOf(roles.keySet());
    }

    /**
     * Returns the names of a user's roles, sorted.
     *
     * @throws AuthException if there is no such user
     */
    public List<String> rolesOf(String user) {
        return rolesOf(requireUser(user));
    }

    /** Returns the sorted names of the user's roles, without those that were deleted after they were granted. */
    private List<String> rolesOf(User user) {
        return user.grants().stream()
                .filter(this::isValid)
                .map(Grant::role)
                .sorted()
                .toList();
    }

    /**
     * Returns whether a grant is still in effect, that is, its role has not been deleted since the grant. The role root
     * is special: it can be granted without having been created.
     */
    private boolean isValid(Grant grant) {
        if (grant.role().equals(ROOT)) {
            return grant.since() > state.rootRevoked();
        }
        AuthRole role = roles.get(grant.role());
        return role != null && grant.since() > role.created();
    }

    boolean isRoot(User user) {
        return has(user, ROOT);
    }

    boolean has(User user, String role) {
        return user.grants().stream().anyMatch(grant -> grant.role().equals(role) && isValid(grant));
    }

    /**
     * Returns a role's permissions, sorted by key. The role root always has read and write access to all keys,
     * regardless of its grants.
     *
     * @throws AuthException if there is no such role
     */
    public List<Permission> permissionsOf(String role) {
        AuthRole known = requireRole(role);
        return role.equals(ROOT) ? List.of(Permission.ALL) : known.permissions();
    }

    /** Returns a user's password hash, or null if the user has no password. */
    public @Nullable String passwordOf(String user) {
        return requireUser(user).password();
    }

    /**
     * Returns the credentials against which a user's login is checked.
     *
     * @throws AuthException if authentication is disabled or there is no such user
     */
    public Credentials credentials(String user) {
        if (!state.enabled()) {
            throw new AuthException(AuthException.Kind.AUTH_NOT_ENABLED, "authentication is not enabled");
        }
        User known = users.get(user);
        if (known == null) {
            throw new AuthException(AuthException.Kind.AUTH_FAILED, "there is no user " + Bytes.utf8(user));
        }
        return new Credentials(known.password(), state.revision());
    }

    /**
     * The stored credentials of a user.
     *
     * @param password the password hash; null if the user has no password
     * @param revision the auth revision at which the hash was read
     */
    public record Credentials(@Nullable String password, long revision) {}

    // Accessors for AuthChange.

    AuthSetting state() {
        return state;
    }

    long version() {
        return version;
    }

    int size() {
        return users.size() + roles.size();
    }

    boolean hasUser(String name) {
        return users.containsKey(name);
    }

    boolean hasRole(String name) {
        return roles.containsKey(name);
    }

    User requireUser(String name) {
        User user = users.get(name);
        if (user == null) {
            throw new AuthException(AuthException.Kind.USER_NOT_FOUND, "there is no user " + Bytes.utf8(name));
        }
        return user;
    }

    AuthRole requireRole(String name) {
        AuthRole role = roles.get(name);
        if (role == null) {
            throw new AuthException(AuthException.Kind.ROLE_NOT_FOUND, "there is no role " + Bytes.utf8(name));
        }
        return role;
    }
}
