package io.quorlite.internal.auth;

import io.quorlite.datastore.internal.auth.Permission;
import io.quorlite.datastore.internal.auth.Permission.Access;
import io.quorlite.internal.auth.User.Grant;
import io.quorlite.mvcc.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/**
 * Encodes and decodes the system records for users and roles. A value is text with one field per line. A line whose
 * first word is unknown to this version is ignored.
 *
 * <pre>
 * auth/state        enabled true|false
 *                   revision REVISION        the auth revision
 *                   since REVISION           when authentication was enabled
 *                   root REVISION            when the role root was last deleted; 0 if never
 * auth/user/NAME    changed REVISION
 *                   created REVISION         absent if unknown
 *                   password HASH            absent if the user has no password
 *                   role REVISION NAME       one line per grant
 * auth/role/NAME    created REVISION
 *                   read|write|readwrite KEY RANGE-END     one line per permission; Base64, or "." if empty
 * </pre>
 *
 * Stateless.
 */
public final class AuthRecords {
    public static final String PREFIX = "auth/";
    public static final String STATE = PREFIX + "state";
    public static final String USER = PREFIX + "user/";
    public static final String ROLE = PREFIX + "role/";

    private static final String EMPTY = ".";

    private AuthRecords() {}

    public static Bytes encode(AuthSetting state) {
        return Bytes.utf8("enabled " + state.enabled() + "\nrevision " + state.revision() + "\nsince " + state.since()
                + "\nroot " + state.rootRevoked() + "\n");
    }

    public static AuthSetting decodeSetting(Bytes value) {
        boolean enabled = false;
        long revision = 0;
        long since = 0;
        long root = 0;
        for (String[] line : lines(value)) {
            switch (line[0]) {
                case "enabled" -> enabled = Boolean.parseBoolean(line[1]);
                case "revision" -> revision = Long.parseLong(line[1]);
                case "since" -> since = Long.parseLong(line[1]);
                case "root" -> root = Long.parseLong(line[1]);
                default -> {}
            }
        }
        return new AuthSetting(enabled, revision, since, root);
    }

    public static Bytes encode(User user) {
        StringBuilder text = new StringBuilder("changed " + user.changed() + "\n");
        if (user.created() != 0) {
            text.append("created ").append(user.created()).append('\n');
        }
        if (user.password() != null) {
            text.append("password ").append(user.password()).append('\n');
        }
        for (Grant grant : user.grants()) {
            text.append("role ").append(grant.since()).append(' ');
            text.append(NameEscaping.encode(grant.role())).append('\n');
        }
        return Bytes.utf8(text.toString());
    }

    public static User decodeUser(String name, Bytes value) {
        long created = 0;
        long changed = 0;
        String password = null;
        List<Grant> grants = new ArrayList<>();
        for (String[] line : lines(value)) {
            switch (line[0]) {
                case "created" -> created = Long.parseLong(line[1]);
                case "changed" -> changed = Long.parseLong(line[1]);
                case "password" -> password = line[1];
                case "role" -> grants.add(new Grant(NameEscaping.decode(line[2]), Long.parseLong(line[1])));
                default -> {}
            }
        }
        return new User(name, created, changed, password, grants);
    }

    public static Bytes encode(AuthRole role) {
        StringBuilder text = new StringBuilder("created " + role.created() + "\n");
        for (Permission permission : role.permissions()) {
            text.append(permission.access().name().toLowerCase(Locale.ROOT)).append(' ');
            text.append(word(permission.key())).append(' ');
            text.append(word(permission.rangeEnd())).append('\n');
        }
        return Bytes.utf8(text.toString());
    }

    public static AuthRole decodeRole(String name, Bytes value) {
        long created = 0;
        List<Permission> permissions = new ArrayList<>();
        for (String[] line : lines(value)) {
            switch (line[0]) {
                case "created" -> created = Long.parseLong(line[1]);
                case "read", "write", "readwrite" ->
                    permissions.add(new Permission(
                            Access.valueOf(line[0].toUpperCase(Locale.ROOT)), bytes(line[1]), bytes(line[2])));
                default -> {}
            }
        }
        return new AuthRole(name, created, permissions);
    }

    private static List<String[]> lines(Bytes value) {
        return new String(value.unsafeArray(), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" "))
                .toList();
    }

    private static String word(Bytes bytes) {
        return bytes.isEmpty() ? EMPTY : Base64.getEncoder().encodeToString(bytes.unsafeArray());
    }

    private static Bytes bytes(String word) {
        return word.equals(EMPTY) ? Bytes.EMPTY : Bytes.wrap(Base64.getDecoder().decode(word));
    }
}
