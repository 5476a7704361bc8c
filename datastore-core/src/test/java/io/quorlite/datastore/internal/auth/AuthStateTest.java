package io.quorlite.datastore.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.auth.AuthException.Kind;
import io.quorlite.datastore.internal.auth.Permission.Access;
import io.quorlite.internal.auth.AuthRecords;
import io.quorlite.internal.auth.User;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class AuthStateTest {
    private static final KeyRange KEY = KeyRange.single(Bytes.utf8("k"));

    @Test
    void usersWithTheSameRolesShareTheirPermissions() {
        AuthFixture accounts = AuthFixture.enabled()
                .apply(AuthChange.addRole("shared"))
                .apply(AuthChange.grantPermission("shared", AuthFixture.permission(Access.READ, "k", "")));
        for (String user : List.of("alice", "bob", "carol")) {
            accounts.apply(AuthChange.addUser(user, null)).apply(AuthChange.grantRole(user, "shared"));
        }
        accounts.apply(AuthChange.grantRole("carol", "root"));
        Rights alice = accounts.state.rights(accounts.caller("alice"));

        assertThat(accounts.state.rights(accounts.caller("bob"))).isSameAs(alice);
        assertThat(accounts.state.rights(accounts.caller("carol")).isRoot()).isTrue();
        assertThat(alice.isRoot()).isFalse();
    }

    @Test
    void allowsEverythingWhileDisabledAndRequiresRootToEnable() {
        AuthFixture accounts = new AuthFixture().apply(AuthChange.addUser("alice", "hash"));

        assertThatCode(() -> accounts.state.rights(Caller.NOBODY).requireRoot()).doesNotThrowAnyException();
        assertThat(accounts.state.revision()).isEqualTo(2); // starts at 1, as in etcd
        refused(Kind.ROOT_USER_NOT_FOUND, () -> accounts.apply(AuthChange.enable()));
        accounts.apply(AuthChange.addUser("root", "hash"));
        refused(Kind.ROOT_ROLE_NOT_GRANTED, () -> accounts.apply(AuthChange.enable()));
    }

    @Test
    void userHasUnionOfRolePermissions() {
        AuthFixture accounts = AuthFixture.enabled()
                .apply(AuthChange.addUser("alice", "hash"))
                .apply(AuthChange.addRole("first"))
                .apply(AuthChange.addRole("second"))
                .apply(AuthChange.grantPermission("first", AuthFixture.permission(Access.READ, "a", "m")))
                .apply(AuthChange.grantPermission("second", AuthFixture.permission(Access.READWRITE, "m", "z")))
                .apply(AuthChange.grantRole("alice", "first"))
                .apply(AuthChange.grantRole("alice", "second"));
        Rights rights = accounts.state.rights(accounts.caller("alice"));

        rights.requireRead(KeyRange.between(Bytes.utf8("b"), Bytes.utf8("z")));
        rights.requireWrite(KeyRange.between(Bytes.utf8("m"), Bytes.utf8("z")));
        refused(Kind.PERMISSION_DENIED, () -> rights.requireWrite(KEY));
        refused(Kind.PERMISSION_DENIED, () -> rights.requireRead(KeyRange.prefix(Bytes.utf8("z"))));
        refused(Kind.PERMISSION_DENIED, rights::requireRoot);
        accounts.state.rights(accounts.caller("root")).requireWrite(KeyRange.all());
        accounts.state.rights(Caller.HOST).requireRoot();
    }

    @Test
    void rejectsAnonymousAndUnknownCallersWithEtcdErrors() {
        AuthState state = AuthFixture.enabled().state;
        Rights unknown = state.rights(new Caller.User("nobody we know", Long.MAX_VALUE));

        refused(Kind.USER_NAME_EMPTY, () -> state.rights(Caller.NOBODY).requireRead(KEY));
        refused(Kind.USER_NAME_EMPTY, () -> state.rights(Caller.NOBODY).requireRoot());
        refused(Kind.PERMISSION_DENIED, () -> unknown.requireRead(KEY));
        refused(Kind.USER_NOT_FOUND, unknown::requireRoot);
        unknown.requireUser(); // as in etcd, a certificate suffices for calls that need only authentication
    }

    @Test
    void recreatedRoleIsNotGrantedToFormerHolders() {
        AuthFixture accounts = AuthFixture.enabled()
                .apply(AuthChange.addRole("readers"))
                .apply(AuthChange.addUser("alice", "hash"))
                .apply(AuthChange.grantRole("alice", "readers"))
                .apply(AuthChange.deleteRole("readers"))
                .apply(AuthChange.addRole("readers"))
                .apply(AuthChange.grantPermission("readers", AuthFixture.permission(Access.READ, "k", "")));

        assertThat(accounts.state.rolesOf("alice")).isEmpty();
        refused(
                Kind.PERMISSION_DENIED,
                () -> accounts.state.rights(accounts.caller("alice")).requireRead(KEY));
        refused(Kind.ROLE_NOT_GRANTED, () -> accounts.apply(AuthChange.revokeRole("alice", "readers")));

        accounts.apply(AuthChange.grantRole("alice", "readers"));
        assertThat(accounts.state.rolesOf("alice")).containsExactly("readers");
    }

    @Test
    void rootRoleNeedNotExistAndCannotBeRemovedWhileAuthIsEnabled() {
        AuthFixture accounts = AuthFixture.enabled().apply(AuthChange.addRole("root"));

        refused(Kind.INVALID_AUTH_CHANGE, () -> accounts.apply(AuthChange.deleteRole("root")));
        refused(Kind.INVALID_AUTH_CHANGE, () -> accounts.apply(AuthChange.deleteUser("root")));
        refused(Kind.INVALID_AUTH_CHANGE, () -> accounts.apply(AuthChange.revokeRole("root", "root")));

        accounts.apply(AuthChange.disable()).apply(AuthChange.deleteRole("root"));
        assertThat(accounts.state.rolesOf("root")).isEmpty();
        refused(Kind.ROOT_ROLE_NOT_GRANTED, () -> accounts.apply(AuthChange.enable()));
        accounts.apply(AuthChange.grantRole("root", "root")).apply(AuthChange.enable());
    }

    @Test
    void loginIsInvalidAfterPasswordChangeUserRecreationOrReenabling() {
        AuthFixture accounts = AuthFixture.enabled().apply(AuthChange.addUser("alice", "hash"));
        Caller before = accounts.caller("alice");

        accounts.apply(AuthChange.addUser("bob", "hash"));
        accounts.state.rights(before).requireUser();

        accounts.apply(AuthChange.changePassword("alice", "other"));
        refused(Kind.AUTH_OLD_REVISION, () -> accounts.state.rights(before).requireUser());

        Caller again = accounts.caller("alice");
        accounts.apply(AuthChange.deleteUser("alice")).apply(AuthChange.addUser("alice", "hash"));
        refused(Kind.AUTH_OLD_REVISION, () -> accounts.state.rights(again).requireUser());

        Caller root = accounts.caller("root");
        accounts.apply(AuthChange.disable()).apply(AuthChange.enable());
        refused(Kind.AUTH_OLD_REVISION, () -> accounts.state.rights(root).requireRoot());
    }

    @Test
    void namesMayHaveAnyCharacters() {
        String odd = "Zoë % \n/root\u0000 🙂";
        AuthFixture accounts = new AuthFixture()
                .apply(AuthChange.addRole(odd))
                .apply(AuthChange.addUser(odd, null))
                .apply(AuthChange.grantRole(odd, odd))
                .apply(AuthChange.grantPermission(
                        odd, new Permission(Access.WRITE, Bytes.wrap(new byte[] {0}), Bytes.wrap(new byte[] {0}))));

        AuthState read = accounts.restarted();

        assertThat(read.rolesOf(odd)).containsExactly(odd);
        assertThat(read.permissionsOf(odd)).isEqualTo(accounts.state.permissionsOf(odd));
        refused(Kind.REQUEST_TOO_LARGE, () -> accounts.apply(AuthChange.addUser("x".repeat(300), "hash")));
    }

    @Test
    void grantReplacesPermissionForSameRange() {
        AuthFixture accounts = new AuthFixture()
                .apply(AuthChange.addRole("r"))
                .apply(AuthChange.grantPermission("r", AuthFixture.permission(Access.READWRITE, "a", "")))
                .apply(AuthChange.grantPermission("r", AuthFixture.permission(Access.READWRITE, "a", "b")))
                .apply(AuthChange.grantPermission("r", AuthFixture.permission(Access.READ, "a", "b")));

        assertThat(accounts.state.permissionsOf("r"))
                .containsExactly(
                        AuthFixture.permission(Access.READWRITE, "a", ""),
                        AuthFixture.permission(Access.READ, "a", "b"));
        refused(
                Kind.INVALID_AUTH_CHANGE,
                () -> accounts.apply(AuthChange.grantPermission("r", AuthFixture.permission(Access.READ, "b", "a"))));
        refused(
                Kind.PERMISSION_NOT_GRANTED,
                () -> accounts.apply(AuthChange.revokePermission("r", Bytes.utf8("a"), Bytes.utf8("c"))));
    }

    private static void refused(Kind kind, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AuthException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }

    @Test
    void aUserRecordOfAnEarlierReleaseDoesNotDateTheCreationToThePasswordChange() {
        User old = AuthRecords.decodeUser("alice", Bytes.utf8("changed 9\npassword hash\n"));
        User added = new User("alice", 9, 9, "hash", List.of());

        assertThat(old.created()).isZero();
        for (User user : List.of(old, old.withPassword("next", 10), added, added.withPassword("next", 10))) {
            assertThat(AuthRecords.decodeUser("alice", AuthRecords.encode(user)))
                    .isEqualTo(user);
        }
    }
}
