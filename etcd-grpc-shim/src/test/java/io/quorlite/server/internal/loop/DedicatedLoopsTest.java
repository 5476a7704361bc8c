package io.quorlite.server.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Status;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.internal.DatabaseUrl;
import io.quorlite.jdbc.session.internal.remote.HostLimits;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.remote.internal.RemoteProvider;
import io.quorlite.server.internal.grpc.ServedService;
import io.quorlite.server.internal.metrics.Descriptors;
import io.quorlite.server.internal.sql.SessionService;
import io.quorlite.server.internal.sql.SqlPermissions;
import io.quorlite.testing.RealTime;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the driver against a server that has one dedicated loop. */
@RealTime
@Timeout(120)
@SuppressWarnings("NullAway.Init") // start() sets the fields
class DedicatedLoopsTest {
    private static final long NEVER_MILLIS = 600_000;
    private static final String ENDLESS =
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";

    /** A statement that ignores cancellation, and ends only if its thread is interrupted. */
    private static final String STUCK = "SELECT 'stuck'";

    @TempDir
    private Path temp;

    private final ScheduledExecutorService shared = Executors.newSingleThreadScheduledExecutor();
    private final BlockingQueue<Thread> executing = new LinkedBlockingQueue<>();
    private DedicatedLoops loops;
    private SessionService service;
    private ServedService server;

    private SessionSource start(long threadMillis) throws Exception {
        loops = new DedicatedLoops(1, shared, threadMillis);
        SessionHost host = new SessionHost(
                (name, create) -> observed(new PlainSessionSource(temp.resolve(name))),
                new HostLimits(10, 8 << 20, Duration.ofMinutes(1)));
        service = new SessionService(
                host, () -> true, () -> anyDatabase -> SqlPermissions.Level.WRITE, Status::fromThrowable);
        server = new ServedService(service, Map.of(), () -> true, Status.UNAVAILABLE, loops);
        String url = "jdbc:quorlite://127.0.0.1:" + server.port() + "/app?connectTimeout=60";
        return Objects.requireNonNull(new RemoteProvider().find(DatabaseUrl.parse(url, Map.of())));
    }

    private SessionSource observed(SessionSource database) {
        return new SessionSource() {
            @Override
            public Session open() throws SessionException {
                Session session = database.open();
                return (Session) Proxy.newProxyInstance(
                        Session.class.getClassLoader(), new Class<?>[] {Session.class}, (proxy, method, arguments) -> {
                            if (method.getName().equals("execute")) {
                                executing.add(Thread.currentThread());
                                if (((Request) arguments[0]).sql().equals(STUCK)) {
                                    new CountDownLatch(1).await();
                                }
                            }
                            try {
                                return method.invoke(session, arguments);
                            } catch (InvocationTargetException e) {
                                throw Objects.requireNonNull(e.getCause());
                            }
                        });
            }

            @Override
            public String url() {
                return database.url();
            }
        };
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (server != null) {
            service.stop();
            server.close();
            loops.close();
        }
        shared.shutdownNow();
    }

    private Thread threadOfCall(Session session) throws Exception {
        var unused = session.execute(Request.of("SELECT 1"));
        return executing.take();
    }

    /** Returns the thread of the session's loop. A call that arrives while the timer runs the loop uses another one. */
    private Thread loopThread(Session session) throws Exception {
        for (int i = 0; i < 100; i++) {
            Thread thread = threadOfCall(session);
            if (thread.getName().startsWith("sql-connection")) {
                return thread;
            }
        }
        throw new AssertionError("no call ran on the connection's thread");
    }

    private static FutureTask<SessionException> failureOf(Session session, String sql) {
        return new FutureTask<>(
                () -> catchThrowableOfType(SessionException.class, () -> session.execute(Request.of(sql))));
    }

    private Thread run(FutureTask<SessionException> call) throws InterruptedException {
        Thread caller = new Thread(call);
        caller.start();
        executing.take();
        return caller;
    }

    @Test
    void connectionsAboveTheLimitUseSharedThreadsUntilALoopIsFree() throws Exception {
        SessionSource database = start(NEVER_MILLIS);
        Thread own;
        try (Session first = database.open();
                Session second = database.open()) {
            own = loopThread(first);
            assertThat(threadOfCall(second).getName()).startsWith("sql-session");
        }
        own.join();
        try (Session third = database.open()) {
            assertThat(loopThread(third)).isNotSameAs(own);
        }
    }

    @Test
    void cancelAndInterruptReachACallThatOccupiesTheLoopsThread() throws Exception {
        try (Session session = start(NEVER_MILLIS).open()) {
            Thread own = loopThread(session);
            FutureTask<SessionException> cancelled = failureOf(session, ENDLESS);
            run(cancelled);
            session.cancel();
            assertThat(cancelled.get().is(Condition.CANCELLED)).isTrue();

            TimeUnit.MILLISECONDS.sleep(50); // lets the timer stop, so that the next call must restart it
            FutureTask<SessionException> interrupted = failureOf(session, ENDLESS);
            run(interrupted).interrupt();
            assertThat(interrupted.get().is(Condition.CANCELLED)).isTrue();
            assertThat(loopThread(session)).isSameAs(own);
        }
    }

    @Test
    void disconnectEndsARunningCallAndItsThread() throws Exception {
        Session session = start(NEVER_MILLIS).open();
        Thread own = loopThread(session);
        session.giveUpAfter(200);

        SessionException late =
                catchThrowableOfType(SessionException.class, () -> session.execute(Request.of(ENDLESS)));

        assertThat(late).hasMessageContaining("timed out");
        own.join();
        assertThat(loops.size()).isZero();
    }

    @Test
    void stopInterruptsAStuckCallAndTellsItsClient() throws Exception {
        try (Session session = start(NEVER_MILLIS).open()) {
            Thread own = loopThread(session);
            FutureTask<SessionException> stuck = failureOf(session, STUCK);
            run(stuck);

            service.stop();

            assertThat(stuck.get()).hasMessageContaining("this member is stopping");
            own.join();
        }
    }

    @Test
    void writeOnAConnectionThatClosedWhileIdleIsNotReportedAsUnknown() throws Exception {
        try (Session session = start(NEVER_MILLIS).open()) {
            Thread own = loopThread(session);
            loops.close();
            own.join();
            TimeUnit.MILLISECONDS.sleep(5); // the driver checks the socket only after an idle millisecond

            SessionException failure = catchThrowableOfType(
                    SessionException.class, () -> session.execute(Request.of("CREATE TABLE t(a)")));

            assertThat(failure.sqlState()).isEqualTo("08001");
        }
    }

    @Test
    void connectionOutlivesItsThreads() throws Exception {
        try (Session session = start(1).open()) {
            for (int i = 0; i < 20; i++) {
                loopThread(session).join();
            }
            assertThat(loops.size()).isOne();
        }
    }

    @Test
    void loopsUseOnlySpareDescriptors() {
        assertThat(DedicatedLoops.limit(new Descriptors(Long.MAX_VALUE, 0), 8_000))
                .isEqualTo(DedicatedLoops.LOOPS_MAX);
        assertThat(DedicatedLoops.limit(new Descriptors(8_386, 100), 8_000)).isEqualTo(10);
        assertThat(DedicatedLoops.limit(new Descriptors(1_024, 100), 774)).isZero();
    }
}
