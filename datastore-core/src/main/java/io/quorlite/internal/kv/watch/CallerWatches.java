package io.quorlite.internal.kv.watch;

import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.datastore.internal.auth.Rights;
import io.quorlite.internal.auth.AuthRecords;
import io.quorlite.internal.auth.NameEscaping;
import io.quorlite.internal.system.SystemTable;
import io.quorlite.internal.watch.WatchRights;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.system.SystemRecord;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The watch permissions of the caller that opened a watch stream.
 *
 * @param auth supplies the users and roles as applied on this member
 * @param records supplies the system records, which say when a user was created
 */
public record CallerWatches(Caller caller, Supplier<AuthState> auth, Supplier<SystemTable> records)
        implements WatchRights {
    @Override
    public @Nullable RuntimeException refusal(KeyRange keys) {
        return refusal(caller, rights -> rights.requireRead(keys));
    }

    @Override
    public @Nullable RuntimeException revocation(KeyRange keys) {
        return refusal(established(), rights -> rights.requireRead(keys));
    }

    /**
     * Returns the caller with a login that lasts as long as its user. As in etcd, existing watches outlive a password
     * change.
     */
    private Caller established() {
        return caller instanceof Caller.User user && (auth.get().isCurrent(user) || !isRecreated(user))
                ? new Caller.User(user.name(), Long.MAX_VALUE)
                : caller;
    }

    /** Returns whether the user was deleted and created again after the login. */
    private boolean isRecreated(Caller.User user) {
        SystemRecord stored = records.get().get(NameEscaping.record(AuthRecords.USER, user.name()));
        return stored != null
                && AuthRecords.decodeUser(user.name(), stored.value()).created() > user.since();
    }

    /**
     * Returns the error that closes the whole stream, or null if the caller is still authenticated. A client that
     * connected before authentication was enabled can then authenticate and resume its watches.
     */
    @Override
    public @Nullable RuntimeException end() {
        return refusal(established(), Rights::requireUser);
    }

    private @Nullable RuntimeException refusal(Caller checked, Consumer<Rights> authorize) {
        try {
            authorize.accept(auth.get().rights(checked));
            return null;
        } catch (AuthException denied) {
            return denied;
        }
    }
}
