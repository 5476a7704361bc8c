package io.quorlite.etcd.internal;

import io.grpc.BindableService;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.auth.CallerTokens;
import io.quorlite.etcd.internal.auth.HranaAuthenticator;
import io.quorlite.etcd.internal.auth.UserSqlPermissions;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.internal.metrics.HranaMetrics;
import io.quorlite.etcd.internal.usage.RequestUsage;
import io.quorlite.jdbc.session.ChangeNotification;
import io.quorlite.jdbc.session.internal.remote.HostLimits;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.server.internal.flow.CallOrigin;
import io.quorlite.server.internal.hrana.ChangeEvents;
import io.quorlite.server.internal.hrana.HranaService;
import io.quorlite.server.internal.http.HttpService;
import io.quorlite.server.internal.metrics.MetricsText;
import io.quorlite.server.internal.sql.SessionService;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The SQL services of the client port, JDBC's and Hrana, which share their threads and limits. Hrana is loaded at its
 * first request. Thread-safe.
 */
final class SqlServices {
    private record Hrana(HranaService service, HranaAuthenticator authenticator, HranaMetrics metrics) {}

    private record StoreChanges(MemberStore store) implements ChangeEvents.Source {
        @Override
        public CompletableFuture<Void> listen(
                String database,
                Set<String> tables,
                Executor executor,
                Function<ChangeNotification, CompletionStage<?>> listener) {
            return store.databases().listenAsync(database, tables, executor, listener);
        }

        @Override
        public boolean isCurrent(String database) {
            return store.recentReplication().leaderId() != 0
                    && !store.databases().isSuspended(database);
        }

        @Override
        public boolean isMissingDatabase(Throwable failure) {
            return failure instanceof DatastoreException known && known.kind() == DatastoreException.Kind.KEY_NOT_FOUND;
        }
    }

    private final MemberStore store;
    private final AuthInterceptor auth;
    private final CallerTokens tokens;
    private final RequestUsage usage;
    private final SessionHost host;
    private final SessionService sessions;
    private volatile @Nullable Hrana hrana;

    SqlServices(MemberStore store, AuthInterceptor auth, CallerTokens tokens, RequestUsage usage) {
        this.usage = usage;
        this.store = store;
        this.auth = auth;
        this.tokens = tokens;
        this.host = new SessionHost(store.databases()::source, HostLimits.ofThisProcess());
        this.sessions = new SessionService(
                host,
                () -> store.recentReplication().isLeader(),
                origin -> new UserSqlPermissions(auth.store(), origin.role(), store.logins()),
                origin -> usage.sqlOf(origin.client(), auth.store().caller()),
                StatusMapper::of);
    }

    BindableService grpc() {
        return sessions;
    }

    HttpService http(boolean tokenRequired) {
        return exchange -> {
            Hrana loaded = Objects.requireNonNullElseGet(hrana, this::load);
            CallOrigin origin = exchange.origin();
            loaded.service.serve(exchange, token -> loaded.authenticator.authenticate(token, origin, tokenRequired));
        };
    }

    private synchronized Hrana load() {
        Hrana loaded = hrana;
        if (loaded == null) {
            HranaMetrics metrics = new HranaMetrics();
            loaded = new Hrana(
                    new HranaService(
                            host, metrics, () -> store.recentReplication().isLeader(), new StoreChanges(store)),
                    new HranaAuthenticator(store, auth, tokens, usage),
                    metrics);
            hrana = loaded;
        }
        return loaded;
    }

    void addMetrics(MetricsText text) {
        Hrana loaded = hrana;
        if (loaded != null) {
            loaded.metrics.addTo(text);
        }
    }

    void runHousekeeping() {
        sessions.runHousekeeping();
        Hrana loaded = hrana;
        if (loaded != null) {
            loaded.service.runHousekeeping();
        }
    }

    void stop() {
        Hrana loaded = hrana;
        if (loaded != null) {
            loaded.service.stop();
        }
        sessions.stop();
    }
}
