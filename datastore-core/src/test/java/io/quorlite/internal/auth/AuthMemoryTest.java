package io.quorlite.internal.auth;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.AuthFixture;
import io.quorlite.datastore.internal.auth.Permission;
import io.quorlite.mvcc.Bytes;
import org.junit.jupiter.api.Test;

class AuthMemoryTest {
    private static final Bytes KEY = Bytes.utf8("k".repeat(30_000));
    private static final Permission LARGE = new Permission(Permission.Access.READ, KEY, Bytes.EMPTY);

    private final AuthFixture auth = AuthFixture.enabled()
            .apply(AuthChange.addRole("a"))
            .apply(AuthChange.addRole("b"))
            .apply(AuthChange.grantPermission("a", LARGE));

    @Test
    void limitsAllRolesTogetherToAnEighthOfTheHeap() {
        AuthChange grant = AuthChange.grantPermission("b", LARGE);

        check(grant, 2 << 20);
        assertThatThrownBy(() -> check(grant, 1 << 20))
                .isInstanceOf(AuthException.class)
                .hasMessageContaining("the limit is 131072");
    }

    @Test
    void permitsChangesWithoutGrowthAboveTheLimit() {
        check(AuthChange.revokePermission("a", KEY, Bytes.EMPTY), 0);
        check(AuthChange.deleteRole("b"), 0);
        check(AuthChange.changePassword("root", "HASH"), 0);
        check(AuthChange.disable(), 0);
        assertThatThrownBy(() -> check(AuthChange.addUser("new", null), 0)).isInstanceOf(AuthException.class);
    }

    private void check(AuthChange change, long heapBytes) {
        AuthMemory.requireCapacity(
                auth.records.list(AuthRecords.PREFIX), change.on(auth.state).orElseThrow(), heapBytes);
    }
}
