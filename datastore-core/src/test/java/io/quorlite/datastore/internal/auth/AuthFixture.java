package io.quorlite.datastore.internal.auth;

import io.quorlite.internal.system.SystemTable;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;

/** A fixture that applies changes to users and roles to in-memory system records, as the state machine does. */
public final class AuthFixture {
    public final SystemTable records = SystemTable.of(List.of());
    public AuthState state = AuthState.NONE;

    public AuthFixture apply(AuthChange change) {
        change.on(state).ifPresent(this::write);
        return this;
    }

    private void write(SystemTxn txn) {
        if (!records.holds(txn.conditions())) {
            throw new AssertionError(txn);
        }
        for (SystemTxn.Change change : txn.changes()) {
            SystemRecord written = records.change(change);
            state = written == null ? state.without(change.name()) : state.with(written);
        }
        records.publish();
    }

    /** Returns the state that a member would load from the records at startup. */
    AuthState restarted() {
        return AuthState.of(records.list(""));
    }

    /** Returns a fixture with a root user and authentication enabled. */
    public static AuthFixture enabled() {
        return new AuthFixture()
                .apply(AuthChange.addUser("root", "hash"))
                .apply(AuthChange.grantRole("root", "root"))
                .apply(AuthChange.enable());
    }

    public Caller caller(String user) {
        return new Caller.User(user, state.revision());
    }

    static Permission permission(Permission.Access access, String key, String rangeEnd) {
        return new Permission(access, Bytes.utf8(key), Bytes.utf8(rangeEnd));
    }
}
