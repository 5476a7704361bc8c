package io.quorlite.internal.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.system.SystemTable;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallerWatchesTest {
    private AuthState auth = AuthState.NONE;
    private final SystemTable records = SystemTable.of(List.of());

    private void apply(AuthChange... changes) {
        for (AuthChange change : changes) {
            for (SystemTxn.Change one : change.on(auth).orElseThrow().changes()) {
                records.change(one);
                records.publish();
                auth = one.value() == null
                        ? auth.without(one.name())
                        : auth.with(new SystemRecord(one.name(), one.value(), 1));
            }
        }
    }

    /** A lagging member applies the deletion and the creation in one batch, or receives both in a snapshot. */
    @Test
    void streamOutlivesAPasswordChangeButNotARecreatedUser() {
        apply(
                AuthChange.addUser("root", "a"),
                AuthChange.grantRole("root", "root"),
                AuthChange.addUser("alice", "b"),
                AuthChange.enable());
        CallerWatches watches = new CallerWatches(new Caller.User("alice", auth.revision()), () -> auth, () -> records);

        apply(AuthChange.changePassword("alice", "c"), AuthChange.grantRole("alice", "root"));
        assertThat(watches.end()).isNull();
        assertThat(watches.revocation(KeyRange.all())).isNull();

        apply(AuthChange.deleteUser("alice"), AuthChange.addUser("alice", "d"), AuthChange.grantRole("alice", "root"));
        assertThat(watches.end()).isInstanceOf(AuthException.class);
        apply(AuthChange.changePassword("alice", "e"));
        assertThat(watches.end()).isInstanceOf(AuthException.class);
    }
}
