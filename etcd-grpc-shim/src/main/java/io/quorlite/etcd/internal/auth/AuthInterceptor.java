package io.quorlite.etcd.internal.auth;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.server.internal.access.AccessTable;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.server.internal.access.OperationGroup;
import io.quorlite.server.internal.flow.CallOrigin;
import io.quorlite.server.internal.flow.ClientConnection;
import io.quorlite.server.internal.grpc.AuditLog;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates every gRPC call, and rejects the call unless the {@link AccessTable} allows it. Administrative and
 * denied calls go to the {@link AuditLog}.
 *
 * <p>Permissions that depend on the request, such as key ranges, are checked by the store. Services must therefore use
 * the caller's {@link StoreClient} from this class, never the {@link MemberStore} directly.
 *
 * <p>While authentication is disabled, only the connection's role is checked. If a call then carries a token, the token
 * is still looked up first, because this member may not yet have applied the log entry that enabled authentication.
 * Thread-safe.
 */
public final class AuthInterceptor implements ServerInterceptor {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    /** The header that carries the token of a JSON-over-HTTP call. */
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final String BEARER = "Bearer ";

    private static final Status METRICS_ONLY = Status.PERMISSION_DENIED.withDescription(
            "a metrics-only certificate may read only metrics and health checks; use a client certificate");
    private static final Status ADMINS_ONLY = Status.PERMISSION_DENIED.withDescription(
            "etcdserver: permission denied: a client certificate is for keys and SQL; use an admin certificate,"
                    + " the node's run/etcd.sock, or a user with the role root");
    private static final Status NOT_IN_TABLE =
            Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied: no role may call this method");

    private static final Context.Key<StoreClient> CLIENT = Context.key("store-client");

    /**
     * The gRPC context key that marks a watch stream whose auth token is invalid. Such a stream is accepted, and each
     * of its watches is rejected.
     */
    private static final Context.Key<Boolean> UNKNOWN_TOKEN = Context.key("strange-token");

    private static final Context.Key<AuditedCall<?, ?>> CALL = Context.key("audited-call");

    private final AuditLog audit = new AuditLog();
    private final MemberStore store;
    private final AccessConfig config;
    private final CallerTokens tokens;
    private final StoreClient anonymous;

    public AuthInterceptor(MemberStore store, AccessConfig config, CallerTokens tokens) {
        this.store = store;
        this.config = config;
        this.tokens = tokens;
        this.anonymous = store.client(Caller.NOBODY);
    }

    /** Creates an interceptor with the default authentication settings and etcd's simple tokens. */
    public AuthInterceptor(MemberStore store) {
        this(store, AccessConfig.DEFAULT, CallerTokens.simple(store.logins()));
    }

    /**
     * Returns a {@link StoreClient} that acts with the permissions of the current gRPC call's user. Must be called on
     * the thread that received the request.
     */
    public StoreClient store() {
        StoreClient named = CLIENT.get();
        return named == null ? anonymous : named;
    }

    /** Returns an action that logs a denial within the current streaming call. The action may run on any thread. */
    public static Runnable denialOfCurrentCall() {
        AuditedCall<?, ?> call = CALL.get();
        return call == null ? () -> {} : call::denied;
    }

    /** Opens a watch stream for the caller of the current gRPC call. */
    public WatchStream watch(WatchSink sink) {
        return UNKNOWN_TOKEN.get() == null ? store().watch(sink) : new RejectingWatchStream(sink, store::revision);
    }

    /** Wraps {@code service} with this interceptor. */
    public BindableService wrap(BindableService service) {
        ServerServiceDefinition definition = ServerInterceptors.intercept(service.bindService(), this);
        return () -> definition;
    }

    /**
     * Checks that the caller of the current, audited gRPC call may perform an operation that its request selects. Must
     * be called on the thread that received the request.
     *
     * @throws RuntimeException if the operation is denied; {@link StatusMapper} gives the status
     */
    public void require(String operation) {
        AuditedCall<?, ?> call = CALL.get();
        require(AccessTable.groupOf(operation), call == null ? CallerRole.ANONYMOUS : roleOf(call), store());
    }

    private void require(OperationGroup group, CallerRole role, StoreClient client) {
        // While authentication is disabled, every caller has all permissions. It must therefore be enabled both before
        // and after the user's check.
        boolean enabled = store.logins().areNeeded();
        group.requireUser(client.rights());
        if (!group.admits(role, enabled && store.logins().areNeeded())) {
            throw denial(group, role).asRuntimeException();
        }
    }

    private static CallerRole roleOf(ServerCall<?, ?> call) {
        return CallOrigin.of(call).role();
    }

    private static Status denial(OperationGroup group, CallerRole role) {
        if (role == CallerRole.METRICS) {
            return METRICS_ONLY;
        }
        return group == OperationGroup.DENIED ? NOT_IN_TABLE : ADMINS_ONLY;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        OperationGroup group = AccessTable.groupOf(method);
        CallerRole role = roleOf(call);
        String token = token(headers);
        boolean withoutUser = token == null && !store.logins().areNeeded();
        boolean admitted = group.admits(role, !withoutUser);
        if (withoutUser && admitted && !AuditedCall.isAudited(method, group)) {
            return next.startCall(call, headers);
        }
        AuditedCall<Q, R> audited = new AuditedCall<>(call, audit);
        if (!admitted) {
            return reject(audited, denial(group, role));
        }
        return audited.observing(
                withoutUser
                        ? beginWithoutUser(group, audited, headers, next)
                        : authenticate(group, token, audited, headers, next));
    }

    private <Q, R> ServerCall.Listener<Q> authenticate(
            OperationGroup group,
            @Nullable String token,
            AuditedCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next) {
        if (token == null || group == OperationGroup.LOGIN) {
            return begin(group, callerOf(CallOrigin.of(call)), call, headers, next);
        }
        CompletableFuture<Optional<Caller>> found = tokens.find(token);
        Supplier<ServerCall.Listener<Q>> serving =
                () -> renewingToken(token, call, begin(group, found, call, headers, next));
        return found.isDone() ? serving.get() : defer(found, call, serving);
    }

    /** Starts or rejects a gRPC call while authentication is disabled. */
    private static <Q, R> ServerCall.Listener<Q> beginWithoutUser(
            OperationGroup group, AuditedCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return group.admits(roleOf(call))
                ? Contexts.interceptCall(Context.current().withValue(CALL, call), call, headers, next)
                : reject(call, denial(group, roleOf(call)));
    }

    private static @Nullable String token(Metadata headers) {
        String token = headers.get(TOKEN);
        String presented = token == null ? headers.get(AUTHORIZATION) : token;
        return presented != null && presented.startsWith(BEARER) ? presented.substring(BEARER.length()) : presented;
    }

    /** Returns the identity of a caller that presents no token. */
    Caller callerOf(CallOrigin origin) {
        X509Certificate certificate = origin.certificate();
        if (certificate != null) {
            return config.holders().apply(certificate);
        }
        return origin.local() && config.socketsAreTrusted() ? Caller.HOST : Caller.NOBODY;
    }

    private <Q, R> ServerCall.Listener<Q> begin(
            OperationGroup group,
            Caller caller,
            AuditedCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next) {
        call.identify(caller);
        StoreClient client = store.client(caller);
        try {
            require(group, roleOf(call), client);
        } catch (AuthException | StatusRuntimeException denied) {
            return reject(call, StatusMapper.of(denied));
        }
        return Contexts.interceptCall(Context.current().withValues(CLIENT, client, CALL, call), call, headers, next);
    }

    private static <Q, R> ServerCall.Listener<Q> reject(ServerCall<Q, R> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /** Wraps the listener of a client stream so that each incoming message renews the token that opened the stream. */
    private <Q> ServerCall.Listener<Q> renewingToken(
            String token, ServerCall<Q, ?> call, ServerCall.Listener<Q> served) {
        return call.getMethodDescriptor().getType().clientSendsOneMessage()
                ? served
                : new SimpleForwardingServerCallListener<>(served) {
                    @Override
                    public void onMessage(Q message) {
                        tokens.renew(token);
                        super.onMessage(message);
                    }
                };
    }

    /**
     * Starts or rejects a gRPC call according to the result of looking up its auth token.
     *
     * @param found the token lookup, which must be complete
     */
    private <Q, R> ServerCall.Listener<Q> begin(
            OperationGroup group,
            CompletableFuture<Optional<Caller>> found,
            AuditedCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next) {
        if (!store.logins().areNeeded()) {
            return beginWithoutUser(group, call, headers, next);
        }
        Optional<Caller> caller;
        try {
            caller = found.join();
        } catch (CompletionException | CancellationException failed) {
            return reject(call, StatusMapper.of(failed));
        }
        if (caller.isPresent()) {
            return begin(group, caller.get(), call, headers, next);
        }
        return group == OperationGroup.WATCH
                ? Contexts.interceptCall(
                        Context.current().withValues(UNKNOWN_TOKEN, true, CALL, call), call, headers, next)
                : reject(call, StatusMapper.INVALID_TOKEN);
    }

    /**
     * Defers the start of a gRPC call until the lookup of its auth token completes. The lookup may wait for this member
     * to catch up with the Raft log.
     */
    private static <Q> ServerCall.Listener<Q> defer(
            CompletableFuture<?> found, ServerCall<Q, ?> call, Supplier<ServerCall.Listener<Q>> serving) {
        DeferredCall<Q> deferred = new DeferredCall<>();
        var unused =
                found.whenCompleteAsync((caller, failure) -> deferred.begin(serving), ClientConnection.loopOf(call));
        return deferred;
    }
}
