package io.quorlite.server.internal.sql;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.quorlite.jdbc.session.internal.grpc.MemberRole;
import io.quorlite.jdbc.session.internal.remote.HostLimits;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.server.internal.grpc.ServedService;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** A member's SQL service with a role that the test sets. Counts streams and round trips. */
final class CountingMember implements AutoCloseable {
    final AtomicInteger streams = new AtomicInteger();
    final AtomicInteger roundTrips = new AtomicInteger();

    /** Has one permit for each stream that has ended. */
    final Semaphore endedStreams = new Semaphore(0);

    /** With {@code UNKNOWN}, the member sends empty response headers, as release 0.2 does. */
    volatile MemberRole role;

    private final SessionHost host;
    private final SessionService service;
    private final ServedService server;

    CountingMember(MemberRole initialRole, SessionHost.Databases databases) throws IOException {
        role = initialRole;
        host = new SessionHost(databases, new HostLimits(10, 64 << 20, Duration.ofMinutes(1)));
        service = new SessionService(
                host,
                () -> role == MemberRole.LEADER,
                () -> anyDatabase -> SqlPermissions.Level.WRITE,
                Status::fromThrowable);
        server = new ServedService(
                () -> ServerInterceptors.intercept(service, new Counter()), Map.of(), () -> true, Status.UNAVAILABLE);
    }

    String address() {
        return "127.0.0.1:" + server.port();
    }

    int sessions() {
        return host.sessions();
    }

    @Override
    public void close() throws InterruptedException {
        service.stop();
        server.close();
    }

    private final class Counter implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            streams.incrementAndGet();
            return next.startCall(
                    new SimpleForwardingServerCall<Q, R>(call) {
                        @Override
                        public void sendHeaders(Metadata sent) {
                            super.sendHeaders(sent);
                        }

                        @Override
                        public void sendMessage(R reply) {
                            roundTrips.incrementAndGet();
                            super.sendMessage(reply);
                        }

                        @Override
                        public void close(Status status, Metadata trailers) {
                            endedStreams.release();
                            super.close(status, trailers);
                        }
                    },
                    headers);
        }
    }
}
