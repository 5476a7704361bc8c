package io.quorlite.internal.etcdformat;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.datastore.internal.auth.Permission;
import io.quorlite.internal.etcdformat.bolt.BoltWriter;
import io.quorlite.internal.system.SystemTable;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts users and roles to and from etcd's auth buckets. An import replays them as an administrator would enter
 * them: it adds roles, then users, and finally enables authentication. Both systems store passwords in the same format.
 * Not thread-safe.
 *
 * <pre>
 * auth       authEnabled: 0 or 1 (1 byte)   authRevision (8 bytes)
 * authRoles  by name: 1 name, 2 permissions {1 type, 2 key, 3 range_end}
 * authUsers  by name: 1 name, 2 password, 3 roles, 4 options {1 no_password}
 * </pre>
 */
final class EtcdUsers {
    private static final String ENABLED = "authEnabled";
    private static final String REVISION = "authRevision";
    private static final String ROOT = "root"; // etcd's root role has all permissions, regardless of its grants

    private final SystemTable records = SystemTable.of(List.of());
    private AuthState authState = AuthState.NONE;

    static void write(AuthState users, BoltWriter database) throws IOException {
        database.begin("auth");
        database.put(bytes(ENABLED), new byte[] {(byte) (users.isEnabled() ? 1 : 0)});
        database.put(
                bytes(REVISION),
                ByteBuffer.allocate(Long.BYTES).putLong(users.revision()).array());
        database.begin("authRoles");
        for (String name : sorted(users.roles())) {
            ProtoWriter role = new ProtoWriter().bytes(1, bytes(name));
            for (Permission permission : name.equals(ROOT) ? List.<Permission>of() : users.permissionsOf(name)) {
                role.bytes(2, permission(permission));
            }
            database.put(bytes(name), role.message());
        }
        database.begin("authUsers");
        for (String name : sorted(users.users())) {
            ProtoWriter user = new ProtoWriter().bytes(1, bytes(name));
            String password = users.passwordOf(name);
            if (password != null) {
                user.bytes(2, bytes(password));
            }
            users.rolesOf(name).forEach(role -> user.bytes(3, bytes(role)));
            if (password == null) {
                user.bytes(4, new ProtoWriter().number(1, 1).message());
            }
            database.put(bytes(name), user.message());
        }
    }

    /** Sorts names by their UTF-8 bytes, which is bbolt's key order. */
    private static List<String> sorted(List<String> names) {
        return names.stream().map(Bytes::utf8).sorted().map(EtcdUsers::text).toList();
    }

    private static byte[] permission(Permission permission) {
        return new ProtoWriter()
                .number(1, permission.access().ordinal())
                .bytes(2, permission.key().unsafeArray())
                .bytes(3, permission.rangeEnd().unsafeArray())
                .message();
    }

    void role(byte[] message) throws DamagedBackupException {
        ProtoReader fields = new ProtoReader(message);
        String name = "";
        List<Permission> permissions = new ArrayList<>();
        for (int field = fields.next(); field != 0; field = fields.next()) {
            switch (field) {
                case 1 -> name = text(Bytes.wrap(fields.bytes()));
                case 2 -> permissions.add(permission(fields.bytes()));
                default -> {}
            }
        }
        apply(AuthChange.addRole(name));
        for (Permission permission : permissions) {
            apply(AuthChange.grantPermission(name, permission));
        }
    }

    private static Permission permission(byte[] message) throws DamagedBackupException {
        ProtoReader fields = new ProtoReader(message);
        int access = 0;
        Bytes key = Bytes.EMPTY;
        Bytes end = Bytes.EMPTY;
        for (int field = fields.next(); field != 0; field = fields.next()) {
            switch (field) {
                case 1 -> access = (int) Math.min(fields.number(), Integer.MAX_VALUE);
                case 2 -> key = Bytes.wrap(fields.bytes());
                case 3 -> end = Bytes.wrap(fields.bytes());
                default -> {}
            }
        }
        Permission.Access[] known = Permission.Access.values();
        if (access < 0 || access >= known.length) {
            throw new DamagedBackupException("a role in the etcd snapshot has an unknown permission type: " + access);
        }
        return new Permission(known[access], key, end);
    }

    void user(byte[] message, boolean withPassword) throws DamagedBackupException {
        ProtoReader fields = new ProtoReader(message);
        String name = "";
        String password = "";
        boolean noPassword = false;
        List<String> roles = new ArrayList<>();
        for (int field = fields.next(); field != 0; field = fields.next()) {
            switch (field) {
                case 1 -> name = text(Bytes.wrap(fields.bytes()));
                case 2 -> password = text(Bytes.wrap(fields.bytes()));
                case 3 -> roles.add(text(Bytes.wrap(fields.bytes())));
                // protobuf encodes no_password only if it is true
                case 4 -> noPassword = new ProtoReader(fields.bytes()).next() == 1;
                default -> {}
            }
        }
        apply(AuthChange.addUser(
                name,
                noPassword ? null : password.isEmpty() || !withPassword ? AuthChange.NO_PASSWORD_FITS : password));
        for (String role : roles) {
            apply(AuthChange.grantRole(name, role));
        }
    }

    void state(byte[] name, byte[] value) throws DamagedBackupException {
        if (text(Bytes.wrap(name)).equals(ENABLED) && value.length == 1 && value[0] == 1) {
            apply(AuthChange.enable());
        }
    }

    /**
     * Applies a change to the imported users and roles.
     *
     * @throws DamagedBackupException if Quorlite rejects the change
     */
    private void apply(AuthChange change) throws DamagedBackupException {
        SystemTxn txn;
        try {
            txn = change.on(authState).orElse(null);
        } catch (AuthException refused) {
            throw new DamagedBackupException(
                    "the etcd snapshot's users and roles cannot be imported: " + refused.getMessage());
        }
        if (txn == null) {
            return;
        }
        for (SystemTxn.Change one : txn.changes()) {
            SystemRecord written = records.change(one);
            authState = written == null ? authState : authState.with(written);
        }
    }

    List<SystemRecord> records() {
        records.publish();
        return records.list("");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(Bytes bytes) {
        return new String(bytes.unsafeArray(), StandardCharsets.UTF_8);
    }
}
