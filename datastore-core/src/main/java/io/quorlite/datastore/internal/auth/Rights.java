package io.quorlite.datastore.internal.auth;

import io.quorlite.datastore.internal.auth.AuthException.Kind;
import io.quorlite.internal.auth.AuthRole;
import io.quorlite.internal.mvcc.KeyRangeSet;
import io.quorlite.internal.system.DatabaseRecord;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A caller's effective permissions at one log index: the union of the permissions of all the user's roles. Each
 * {@code require} method returns normally if access is allowed, and otherwise throws an {@link AuthException} of the
 * kind that etcd would report. Immutable and thread-safe.
 */
public final class Rights {
    /**
     * The prefix of the keys that represent SQL databases in permissions. Only a permission on exactly the key
     * {@code /quorlite/sql/NAME} grants access to that database, so that a role with a wide key range gets no access to
     * SQL.
     */
    private static final String DATABASE_PREFIX = DatabaseRecord.PERMISSION_PREFIX;

    private static final KeyRangeSet NO_KEYS = KeyRangeSet.of(List.of());

    /** All permissions: used for the embedding application, and for every caller while authentication is disabled. */
    static final Rights ALL = new Rights(null, true, true, NO_KEYS, NO_KEYS, new TreeMap<>());

    /** No permissions, because the caller is not authenticated. */
    static final Rights NOBODY = new Rights(Kind.USER_NAME_EMPTY, false, false, NO_KEYS, NO_KEYS, new TreeMap<>());

    /** No permissions, because the caller's login is no longer valid. */
    static final Rights STALE = new Rights(Kind.AUTH_OLD_REVISION, false, false, NO_KEYS, NO_KEYS, new TreeMap<>());

    /** No permissions, because the user does not exist. A client certificate can name such a user. */
    static final Rights UNKNOWN = new Rights(null, false, false, NO_KEYS, NO_KEYS, new TreeMap<>());

    private final @Nullable Kind rejection; // if not null, every permission check throws an AuthException of this kind
    private final boolean known;
    private final boolean root;
    private final KeyRangeSet readable;
    private final KeyRangeSet writable;
    private final Map<String, Boolean> databases; // for each readable SQL database, whether it is also writable

    private Rights(
            @Nullable Kind rejection,
            boolean known,
            boolean root,
            KeyRangeSet readable,
            KeyRangeSet writable,
            Map<String, Boolean> databases) {
        this.rejection = rejection;
        this.known = known;
        this.root = root;
        this.readable = readable;
        this.writable = writable;
        this.databases = databases;
    }

    static Rights of(boolean root, Iterable<AuthRole> roles) {
        List<KeyRange> readable = new ArrayList<>();
        List<KeyRange> writable = new ArrayList<>();
        Map<String, Boolean> databases = new TreeMap<>();
        for (AuthRole role : roles) {
            for (Permission permission : role.permissions()) {
                if (permission.reads()) {
                    readable.add(permission.keys());
                    String key = new String(permission.key().toByteArray(), StandardCharsets.UTF_8);
                    if (permission.rangeEnd().isEmpty() && key.startsWith(DATABASE_PREFIX)) {
                        databases.merge(
                                key.substring(DATABASE_PREFIX.length()), permission.writes(), Boolean::logicalOr);
                    }
                }
                if (permission.writes()) {
                    writable.add(permission.keys());
                }
            }
        }
        return new Rights(null, true, root, KeyRangeSet.of(readable), KeyRangeSet.of(writable), databases);
    }

    public boolean isRoot() {
        return root;
    }

    /** Checks that the caller is authenticated and that the login is still valid. */
    public void requireUser() {
        if (rejection != null) {
            throw new AuthException(rejection, "the caller is not authenticated, or its login is no longer valid");
        }
    }

    /** Checks that the caller has the role root. */
    public void requireRoot() {
        requireUser();
        if (!root) {
            throw new AuthException(
                    known ? Kind.PERMISSION_DENIED : Kind.USER_NOT_FOUND, "this operation requires the role root");
        }
    }

    /** Checks that the caller may read at least one SQL database. */
    public void requireAnyDatabase() {
        if (databases.isEmpty()) {
            requireRoot();
        }
    }

    /**
     * Returns whether the caller has the role root, or a read or read-write permission on the single key
     * {@code /quorlite/sql/NAME}.
     */
    public boolean mayReadDatabase(String name) {
        return root || databases.containsKey(name);
    }

    /**
     * Returns whether the caller has the role root, or a read-write permission on the single key
     * {@code /quorlite/sql/NAME}.
     */
    public boolean mayWriteDatabase(String name) {
        return root || databases.getOrDefault(name, false);
    }

    public void requireRead(KeyRange keys) {
        require(readable, keys);
    }

    public void requireWrite(KeyRange keys) {
        require(writable, keys);
    }

    /**
     * Checks that the caller may write every key of a sorted key set. The check skips over each permitted key range
     * instead of testing every key, so it is cheap even for a large set.
     *
     * @param keys searches the set: returns the first key at or after its argument, or null if there is none
     */
    public void requireWriteOfAll(Function<Bytes, @Nullable Bytes> keys) {
        if (root) {
            return;
        }
        requireUser();
        Bytes other = writable.firstOutside(keys);
        if (other != null) {
            throw new AuthException(Kind.PERMISSION_DENIED, "no permission for " + KeyRange.single(other));
        }
    }

    private void require(KeyRangeSet allowed, KeyRange keys) {
        if (root) {
            return;
        }
        requireUser();
        if (!allowed.covers(keys)) {
            throw new AuthException(Kind.PERMISSION_DENIED, "no permission for " + keys);
        }
    }
}
