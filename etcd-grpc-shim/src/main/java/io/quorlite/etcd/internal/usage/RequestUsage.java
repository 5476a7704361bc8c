package io.quorlite.etcd.internal.usage;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.server.internal.flow.ClientName;
import io.quorlite.server.internal.grpc.AuditLog;
import io.quorlite.server.internal.sql.SqlObserver;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The usage counters, the slowest SQL statements and the slow request log of one server. All of them are off until
 * {@link #configure} is called. Thread-safe.
 */
public final class RequestUsage {
    private final AuditLog sqlDenials = new AuditLog();
    private final UsageCounters counters;
    private final SlowStatements statements;
    private final SlowLog slowLog;
    private volatile boolean counting;

    public RequestUsage(LongSupplier nanoClock) {
        this.counters = new UsageCounters(nanoClock);
        this.statements = new SlowStatements(nanoClock);
        this.slowLog = new SlowLog(nanoClock);
    }

    /**
     * Changes the settings. A gRPC stream that was opened while both counting and the slow request log were off is
     * never counted.
     *
     * @param counting whether to count traffic and to list the slowest statements
     * @param slowThreshold the duration from which a request is logged; zero turns the log off
     */
    public void configure(boolean counting, Duration slowThreshold) {
        this.counting = counting;
        slowLog.setThreshold(slowThreshold);
    }

    public boolean isCounting() {
        return counting;
    }

    public UsageCounters counters() {
        return counters;
    }

    public SlowStatements statements() {
        return statements;
    }

    SlowLog slowLog() {
        return slowLog;
    }

    /** Returns the number of slow requests, including those that the rate limit kept out of the log. */
    public long slowRequests() {
        return slowLog.count();
    }

    /**
     * Returns {@code service} with its calls observed. Pass a service that already has its authentication interceptor,
     * so that rejected calls are counted too.
     *
     * @param waits whether a unary method may wait indefinitely, so that its calls are never slow
     */
    public BindableService wrap(BindableService service, Predicate<String> waits) {
        ServerServiceDefinition definition =
                ServerInterceptors.intercept(service.bindService(), new ServerInterceptor() {
                    @Override
                    public <Q, R> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                        if (!counting && !slowLog.isOn()) {
                            return next.startCall(call, headers);
                        }
                        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
                        return new UsageCall<>(call, RequestUsage.this, waits.test(method.getFullMethodName()))
                                .start(next, headers);
                    }
                });
        return () -> definition;
    }

    /** Returns the observer of one client's SQL calls, which count under {@code caller}'s name if it has one. */
    public SqlObserver sqlOf(ClientName client, Caller caller) {
        return new SqlUsage(this, caller instanceof Caller.User user ? client.withUser(user.name()) : client);
    }

    public AuditLog sqlDenials() {
        return sqlDenials;
    }
}
