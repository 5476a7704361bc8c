package io.quorlite.etcd.internal.auth;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.etcd.internal.usage.RequestUsage;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.server.internal.access.OperationGroup;
import io.quorlite.server.internal.flow.CallOrigin;
import io.quorlite.server.internal.hrana.HranaCaller;
import io.quorlite.server.internal.sql.SqlPermissions;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Identifies the caller of an SQL request over HTTP or a WebSocket. A token that is presented must be valid, even while
 * authentication is disabled. Thread-safe.
 */
public final class HranaAuthenticator {
    private static final HranaCaller WITHOUT_ACCESS = new HranaCaller("denied", database -> SqlPermissions.Level.NONE);

    private final MemberStore store;
    private final AuthInterceptor connections;
    private final CallerTokens logins;
    private final SqlTokenRecords tokens;
    private final RequestUsage usage;

    public HranaAuthenticator(MemberStore store, AuthInterceptor connections, CallerTokens logins, RequestUsage usage) {
        this.usage = usage;
        this.store = store;
        this.connections = connections;
        this.logins = logins;
        this.tokens = new SqlTokenRecords(store.system(), InstantSource.system());
    }

    /**
     * Returns the caller, or empty if its credentials are missing or invalid. Does not block.
     *
     * @param token the client's token, or an empty string
     * @param tokenRequired whether only an SQL token is accepted
     */
    public CompletableFuture<Optional<HranaCaller>> authenticate(
            String token, CallOrigin origin, boolean tokenRequired) {
        boolean sqlToken = token.startsWith(SqlTokenRecords.SECRET_PREFIX);
        CallerRole role = !tokenRequired ? origin.role() : sqlToken ? CallerRole.SQL_TOKEN : CallerRole.ANONYMOUS;
        if (!OperationGroup.SQL_OVER_HTTP.admits(role)) {
            usage.sqlDenials().denied(origin.client(), "sql", "");
            return CompletableFuture.completedFuture(
                    role == CallerRole.ANONYMOUS ? Optional.empty() : Optional.of(WITHOUT_ACCESS));
        }
        return identify(token, sqlToken, origin).thenApply(found -> {
            if (found.isEmpty()) {
                usage.sqlDenials().denied(origin.client(), "sql", "");
            }
            return found;
        });
    }

    private CompletableFuture<Optional<HranaCaller>> identify(String token, boolean sqlToken, CallOrigin origin) {
        if (sqlToken) {
            return tokens.find(token).thenApply(found -> found.map(valid -> ofToken(valid, origin)));
        }
        if (!token.isEmpty()) {
            return logins.find(token).thenApply(found -> found.map(user -> ofUser(user, origin)));
        }
        Caller caller = connections.callerOf(origin);
        boolean anonymous = caller.equals(Caller.NOBODY) && store.logins().areNeeded();
        return CompletableFuture.completedFuture(anonymous ? Optional.empty() : Optional.of(ofUser(caller, origin)));
    }

    private HranaCaller ofToken(SqlToken token, CallOrigin origin) {
        SqlPermissions.Level level = token.writable() ? SqlPermissions.Level.WRITE : SqlPermissions.Level.READ;
        return new HranaCaller(
                "token " + token.id(),
                database ->
                        database.equals(token.database()) && tokens.isValid(token) ? level : SqlPermissions.Level.NONE,
                usage.sqlOf(origin.client().withUser("token " + token.id()), Caller.NOBODY));
    }

    private HranaCaller ofUser(Caller caller, CallOrigin origin) {
        String identity = caller instanceof Caller.User user
                ? "user " + user.name()
                : caller.equals(Caller.HOST) ? "host" : "anonymous";
        return new HranaCaller(
                identity,
                new UserSqlPermissions(store.client(caller), origin.role(), store.logins()),
                usage.sqlOf(origin.client(), caller));
    }
}
