package io.quorlite.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.AuthFixture;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.system.SystemTable;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuthBackupTest {
    private static final SystemRecord TOKEN = new SystemRecord("token/a", Bytes.utf8("secret"), 3);

    private static List<SystemRecord> records(AuthFixture accounts) {
        List<SystemRecord> records = new ArrayList<>(accounts.records.list(""));
        records.add(TOKEN);
        return records;
    }

    @Test
    void backupContainsOnlyAuthRecords() {
        assertThat(AuthBackup.of(records(AuthFixture.enabled())))
                .extracting(SystemRecord::name)
                .containsExactly("auth/state", "auth/user/root");
    }

    @Test
    void restoreReplacesUsersAndInvalidatesLogins() {
        AuthFixture then = AuthFixture.enabled().apply(AuthChange.addUser("alice", "old"));
        AuthFixture now = AuthFixture.enabled().apply(AuthChange.addUser("bob", "bob's"));
        now.apply(AuthChange.addUser("alice", "new")).apply(AuthChange.changePassword("alice", "newer"));
        Caller before = now.caller("alice");
        SystemTxn planned = AuthChange.addUser("carol", null).on(now.state).orElseThrow();

        List<SystemRecord> restored = AuthBackup.restored(records(now), AuthBackup.of(records(then)));

        AuthState state = AuthState.of(restored);
        assertThat(state.users()).containsExactly("alice", "root");
        assertThat(state.passwordOf("alice")).isEqualTo("old");
        assertThatThrownBy(() -> state.rights(before).requireUser()).isInstanceOf(AuthException.class);
        assertThat(SystemTable.of(restored).holds(planned.conditions())).isFalse();
        assertThat(restored).contains(TOKEN);
    }

    /** Otherwise, restoring a backup that predates the users would disable authentication. */
    @Test
    void restoreKeepsUsersIfBackupHasNoAuthState() {
        List<SystemRecord> now = records(AuthFixture.enabled());

        assertThat(AuthBackup.restored(now, List.of())).isEqualTo(now);
    }
}
