package io.quorlite.jdbc.session.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import io.quorlite.jdbc.session.internal.remote.DirectTransport.Fate;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that lost messages never cause a call to run twice, or a possibly committed call to be reported as failed. */
@RealTime
@SafetyVerdict
class LostMessagesTest {
    private static final Duration IDLE = Duration.ofMinutes(5);
    private static final int SESSIONS_MAX = 3;

    /** A retry period that is long enough for several retries. */
    private static final int PATIENCE_MILLIS = 2_000;

    private static final String ENDLESS =
            "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";

    @TempDir
    private Path temp;

    private final AtomicLong nanos = new AtomicLong();
    private SessionHost host;
    private Session direct;

    @BeforeEach
    void start() throws SessionException {
        PlainSessionSource database = new PlainSessionSource(temp.resolve("test.db"));
        host = new SessionHost((name, create) -> database, new HostLimits(SESSIONS_MAX, 8 << 20, IDLE), nanos::get);
        direct = database.open();
        direct.execute(Request.of("CREATE TABLE t(a)"));
    }

    @AfterEach
    void stop() {
        host.close();
        direct.close();
    }

    private DirectTransport transport(int patienceMillis) {
        return new DirectTransport(host.connect(), patienceMillis, 60_000);
    }

    private static RemoteSession session(DirectTransport line) {
        return new RemoteSession(line, "test.db", true);
    }

    private long rows() throws SessionException {
        return (Long) Objects.requireNonNull(value(direct, "SELECT count(*) FROM t"));
    }

    private static Object value(Session session, String sql) throws SessionException {
        Rows rows = session.execute(Request.of(sql)).all().get(0).rows();
        return Objects.requireNonNull(rows).first().rows().get(0)[0];
    }

    private static void fails(Condition condition, ThrowingCallable call) {
        SessionException failure = catchThrowableOfType(SessionException.class, call);
        assertThat(failure).isNotNull();
        assertThat(failure.sqlState()).as(failure.getMessage()).isEqualTo(condition.sqlState());
    }

    @ParameterizedTest
    @EnumSource(value = Fate.class, names = "DELIVERED", mode = EnumSource.Mode.EXCLUDE)
    void lostCommitIsUnknownUnlessNeverSent(Fate fate) throws SessionException {
        DirectTransport line = transport(0);
        try (RemoteSession session = session(line)) {
            session.begin(Transaction.DEFERRED);
            session.execute(Request.of("INSERT INTO t VALUES (1)"));
            line.next(fate);
            fails(fate == Fate.NOT_SENT ? Condition.CONFLICT : Condition.OUTCOME_UNKNOWN, session::commit);
            assertThat(session.inTransaction()).isFalse();
        }
        assertThat(rows()).isEqualTo(fate == Fate.REPLY_LOST ? 1 : 0);
    }

    @Test
    void lostResponseIsRequestedAgain() throws SessionException {
        DirectTransport line = transport(PATIENCE_MILLIS);
        try (RemoteSession session = session(line)) {
            session.begin(Transaction.DEFERRED);
            line.next(Fate.NOT_SENT, Fate.REPLY_LOST, Fate.LOST);
            session.execute(Request.of("INSERT INTO t VALUES (1)"));
            line.next(Fate.REPLY_LOST, Fate.REPLY_LOST);
            session.commit();
            line.next(Fate.NOT_SENT, Fate.REPLY_LOST);
            session.execute(Request.of("INSERT INTO t VALUES (2)"));
        }
        assertThat(rows()).isEqualTo(2);
    }

    @Test
    void callArrivingAfterItsPollIsNotRun() throws SessionException {
        DirectTransport line = transport(PATIENCE_MILLIS);
        try (RemoteSession session = session(line)) {
            assertThat(value(session, "SELECT 1")).isEqualTo(1L);
            line.next(Fate.LATE);
            fails(Condition.UNREACHABLE, () -> session.execute(Request.of("INSERT INTO t VALUES (1)")));
            line.deliverLate();
            assertThat(value(session, "SELECT count(*) FROM t")).isEqualTo(0L);
        }
    }

    @Test
    void onlyWritesHaveUnknownOutcomeInAutoCommit() throws SessionException {
        DirectTransport line = transport(0);
        try (RemoteSession session = session(line)) {
            line.next(Fate.REPLY_LOST);
            fails(Condition.OUTCOME_UNKNOWN, () -> session.execute(Request.of("INSERT INTO t VALUES (1)")));
            line.next(Fate.REPLY_LOST);
            fails(Condition.SUSPECT_STATEMENT, () -> value(session, "WITH x AS (SELECT 1) SELECT * FROM x"));
            line.always(Fate.NOT_SENT);
            fails(Condition.UNREACHABLE, () -> session.execute(Request.of("INSERT INTO t VALUES (1)")));
            assertThat(session.answers(100)).isFalse();
        }
        assertThat(rows()).isEqualTo(1);
    }

    @Test
    void lostCallThatRunsNoStatementIsSafeToRetry() {
        DirectTransport line = transport(0);
        try (RemoteSession session = session(line)) {
            line.always(Fate.LOST);
            fails(Condition.CONFLICT, () -> session.describe(""));
            fails(Condition.CONFLICT, () -> session.execute(Request.of("BEGIN IMMEDIATE")));
            fails(Condition.CONFLICT, () -> session.execute(Request.of("ROLLBACK")));
            fails(Condition.SUSPECT_STATEMENT, () -> session.execute(Request.of("BEGIN; SELECT 1")));
            fails(Condition.SUSPECT_STATEMENT, () -> session.describe("SELECT 1"));
        }
    }

    @Test
    void lostStatementAbortsItsTransaction() throws SessionException {
        DirectTransport line = transport(0);
        try (RemoteSession session = session(line)) {
            session.begin(Transaction.DEFERRED);
            session.execute(Request.of("SAVEPOINT s; INSERT INTO t VALUES (1)"));
            line.next(Fate.REPLY_LOST);
            fails(
                    Condition.SUSPECT_STATEMENT,
                    () -> session.execute(Request.of("ROLLBACK TO s; INSERT INTO t VALUES (2)")));
            assertThat(session.inTransaction()).isFalse();
            session.execute(Request.of("INSERT INTO t VALUES (3)"));
        }
        assertThat(rows()).isEqualTo(1);
    }

    @Test
    void lostReleaseIsUnknownOnlyIfSavepointBeganTransaction() throws SessionException {
        DirectTransport line = transport(0);
        try (RemoteSession session = session(line)) {
            for (String sql : List.of("SAVEPOINT s", "INSERT INTO t VALUES (1)")) {
                session.execute(Request.of(sql));
            }
            line.next(Fate.REPLY_LOST);
            fails(Condition.OUTCOME_UNKNOWN, () -> session.execute(Request.of("RELEASE s")));
            assertThat(rows()).isEqualTo(1);

            session.begin(Transaction.DEFERRED);
            session.execute(Request.of("SAVEPOINT s; INSERT INTO t VALUES (2)"));
            line.next(Fate.REPLY_LOST);
            fails(Condition.SUSPECT_STATEMENT, () -> session.execute(Request.of("RELEASE s")));
        }
        assertThat(rows()).isEqualTo(1);
    }

    @Test
    void idleSessionIsReopenedUnlessInTransaction() throws SessionException {
        try (RemoteSession idle = session(transport(0));
                RemoteSession inTransaction = session(transport(0))) {
            assertThat(value(idle, "SELECT 1")).isEqualTo(1L);
            inTransaction.begin(Transaction.DEFERRED);
            inTransaction.execute(Request.of("INSERT INTO t VALUES (1)"));
            assertThat(host.sessions()).isEqualTo(2);
            nanos.addAndGet(IDLE.toNanos() + 1);
            host.closeIdleSessions();
            assertThat(host.sessions()).isZero();
            assertThat(value(idle, "SELECT 1")).isEqualTo(1L);
            fails(Condition.CONFLICT, inTransaction::commit);
            inTransaction.execute(Request.of("INSERT INTO t VALUES (2)"));
        }
        assertThat(rows()).isEqualTo(1);
    }

    @Test
    void clientDisconnectRollsBackAndClosesItsSessions() throws SessionException {
        HostedClient client = host.connect();
        RemoteSession gone = session(new DirectTransport(client, 0, 60_000));
        gone.begin(Transaction.DEFERRED);
        gone.execute(Request.of("INSERT INTO t VALUES (1)"));
        client.close();
        assertThat(host.sessions()).isZero();
        direct.execute(Request.of("INSERT INTO t VALUES (2)")); // waits for the other session's rollback
        fails(Condition.CONFLICT, gone::commit);
        assertThat(rows()).isEqualTo(1);
    }

    private void expireIdleSessions() {
        nanos.addAndGet(IDLE.toNanos() + 1);
        host.closeIdleSessions();
        assertThat(host.sessions()).isZero();
    }

    private static long cursor(Session session, String sql) throws SessionException {
        Request request = new Request(sql, Request.of("").parameters(), 1, 0, Transaction.DEFERRED);
        return Objects.requireNonNull(session.execute(request).all().get(0).rows())
                .first()
                .cursor();
    }

    /** The client's machine lost power, so no disconnect is signalled. */
    @Test
    void cancelsCallOfVanishedClient() throws Exception {
        HostedClient client = host.connect();
        CompletableFuture<byte[]> answer = client.handle(call(7, 1, ENDLESS));
        nanos.addAndGet(IDLE.toNanos());
        client.handle(RemoteRequest.more(7, 1, 1, 0)).join();
        nanos.addAndGet(1);
        host.closeIdleSessions();
        assertThat(host.sessions()).as("one who asks is there").isOne();
        nanos.addAndGet(IDLE.toNanos());
        host.closeIdleSessions();
        assertThat(host.sessions()).isZero();
        Reply reply = Reply.decode(answer.get(30, TimeUnit.SECONDS));
        assertThat(reply.kind()).as("it ended before anybody waited too long").isEqualTo(Reply.Kind.ANSWER);
    }

    /** Without a response the client would poll forever. */
    @Test
    void reportsHostOutOfMemoryAsUnknownOutcome() throws Exception {
        SessionSource exhausted = new SessionSource() {
            @Override
            public Session open() {
                throw new OutOfMemoryError("made by a test");
            }

            @Override
            public String url() {
                return "";
            }
        };
        try (SessionHost poor = new SessionHost((name, create) -> exhausted, new HostLimits(1, 8 << 20, IDLE))) {
            byte[] reply = poor.connect().handle(call(7, 1, "SELECT 1")).get(30, TimeUnit.SECONDS);
            ByteReader answer = new ByteReader(Reply.decode(reply).part(), MalformedMessageException::undecodable);
            assertThat(answer.octet()).isEqualTo(SessionResponse.FAILED);
            assertThat(SessionResponse.failure(answer).is(Condition.OUTCOME_UNKNOWN))
                    .isTrue();
        }
    }

    @Test
    void staleCursorIsNotConfusedWithNewCursor() throws SessionException {
        try (RemoteSession session = session(transport(0))) {
            long old = cursor(session, "VALUES (1), (2)");
            expireIdleSessions();
            fails(Condition.CURSOR_ENDED, () -> session.fetch(old, 1));
            long next = cursor(session, "VALUES (3), (4)");
            fails(Condition.CURSOR_ENDED, () -> session.fetch(old, 1));
            session.discard(old);
            assertThat(session.fetch(next, 1).rows().get(0)).containsExactly(4L);
        }
    }

    /**
     * Wraps a database, and passes the first argument of each call of the session method {@code name} to {@code given}.
     */
    private static SessionSource recording(SessionSource database, String name, Consumer<Object> given) {
        return new SessionSource() {
            @Override
            public Session open() throws SessionException {
                Session session = database.open();
                return (Session) Proxy.newProxyInstance(
                        Session.class.getClassLoader(), new Class<?>[] {Session.class}, (proxy, method, arguments) -> {
                            if (method.getName().equals(name)) {
                                given.accept(arguments[0]);
                            }
                            return method.invoke(session, arguments);
                        });
            }

            @Override
            public String url() {
                return database.url();
            }
        };
    }

    @Test
    void discardClosesCursorWithoutAnotherCall() throws Exception {
        List<Long> ended = new CopyOnWriteArrayList<>();
        SessionSource database = new PlainSessionSource(temp.resolve("test.db"));
        try (SessionHost watched = new SessionHost(
                        (name, create) -> recording(database, "discard", cursor -> ended.add((Long) cursor)),
                        new HostLimits(1, 8 << 20, IDLE));
                RemoteSession session = session(new DirectTransport(watched.connect(), 0, 60_000))) {
            long first = cursor(session, "VALUES (1), (2)");
            long second = cursor(session, "VALUES (1), (2)");
            session.discard(first);
            session.discard(second);
            for (int i = 0; i < 1_000 && ended.size() < 2; i++) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
            assertThat(ended).containsExactly(first, second);
            assertThat(value(session, "SELECT 1")).isEqualTo(1L);
        }
    }

    /** The session may continue on another host, which has not yet applied the session's writes. */
    @Test
    void reopenedSessionUpgradesReadsToSeeItsOwnWrites() throws SessionException {
        List<ReadLevel> levels = new CopyOnWriteArrayList<>();
        SessionSource database = recording(
                new PlainSessionSource(temp.resolve("test.db")),
                "execute",
                request -> levels.add(((Request) request).transaction().reads()));
        try (SessionHost forgetful = new SessionHost(
                        (name, create) -> database, new HostLimits(SESSIONS_MAX, 8 << 20, IDLE), nanos::get);
                RemoteSession session = session(new DirectTransport(forgetful.connect(), 0, 60_000))) {
            Request read = Request.of("SELECT 1").in(Transaction.DEFERRED.reads(ReadLevel.SESSION));
            session.execute(read);
            nanos.addAndGet(IDLE.toNanos() + 1);
            forgetful.closeIdleSessions();
            session.execute(Request.of("INSERT INTO t VALUES (1)").in(read.transaction()));
            session.execute(read);
            session.execute(read);
            assertThat(levels)
                    .containsExactly(
                            ReadLevel.SESSION, ReadLevel.LINEARIZABLE, ReadLevel.LINEARIZABLE, ReadLevel.SESSION);
        }
    }

    @Test
    void rejectsLastInsertRowidAndChangesAfterReopen() throws SessionException {
        try (RemoteSession session = session(transport(0))) {
            assertThat(value(session, "SELECT last_insert_rowid()")).isEqualTo(0L);
            expireIdleSessions();
            assertThat(value(session, "SELECT changes()")).isEqualTo(0L);
            session.execute(Request.of("INSERT INTO t VALUES (7)"));
            assertThat(value(session, "SELECT last_insert_rowid()")).isEqualTo(1L);
            expireIdleSessions();
            fails(Condition.REFUSED, () -> value(session, "SELECT last_insert_rowid()"));
            fails(Condition.REFUSED, () -> value(session, "SELECT changes ()"));
            assertThat(value(session, "SELECT 'changes()'")).isEqualTo("changes()");
            session.execute(Request.of("UPDATE t SET a = 8"));
            assertThat(value(session, "SELECT changes()")).isEqualTo(1L);
            fails(Condition.REFUSED, () -> value(session, "SELECT last_insert_rowid()"));
            session.execute(Request.of("INSERT INTO t VALUES (9)"));
            assertThat(value(session, "SELECT last_insert_rowid()")).isEqualTo(2L);
        }
    }

    @Test
    void enforcesSessionLimit() throws SessionException {
        List<RemoteSession> open = List.of(session(transport(0)), session(transport(0)), session(transport(0)));
        for (RemoteSession session : open) {
            assertThat(value(session, "SELECT 1")).isEqualTo(1L);
        }
        try (RemoteSession another = session(transport(0))) {
            fails(Condition.UNREACHABLE, () -> value(another, "SELECT 1"));
            open.get(0).close();
            assertThat(value(another, "SELECT 1")).isEqualTo(1L);
        }
        open.forEach(Session::close);
        assertThat(host.sessions()).isZero();
    }

    @Test
    void chunksLargeResponsesAndRejectsOversizedCalls() throws SessionException {
        try (RemoteSession session = session(transport(0))) {
            int length = 3 * Reply.PART_BYTES + 1;
            assertThat((byte[]) value(session, "SELECT zeroblob(" + length + ")"))
                    .hasSize(length);
            byte[] large = new byte[DirectTransport.MESSAGE_BYTES_MAX];
            fails(Condition.TOO_LARGE, () -> session.execute(Request.of("INSERT INTO t VALUES (?)", large)));
            session.execute(Request.of("INSERT INTO t VALUES (?)", new byte[large.length / 2]));
        }
        assertThat(rows()).isEqualTo(1);
    }

    @Test
    void cancelMayArriveBeforeItsCall() throws Exception {
        HostedClient client = host.connect();
        try (RemoteSession session = session(new DirectTransport(client, 0, 60_000))) {
            long id = 7;
            client.handle(call(id, 1, "SELECT 1")).join();
            client.handle(RemoteRequest.cancel(id, 2)).join();
            Reply reply = Reply.decode(client.handle(call(id, 2, ENDLESS)).join());
            assertThat(reply.kind()).isEqualTo(Reply.Kind.ANSWER);
            ByteReader answer = new ByteReader(reply.part(), MalformedMessageException::undecodable);
            assertThat(answer.octet()).isEqualTo(SessionResponse.FAILED);
            assertThat(SessionResponse.failure(answer).is(Condition.CANCELLED)).isTrue();
            assertThat(value(session, "SELECT 1")).isEqualTo(1L);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', CONFLICT, 0", "'COMMIT; ', OUTCOME_UNKNOWN, 1"})
    void reportsEndOfTransactionIfServerClosesSessionDuringCall(String before, Condition reported, int rowsMax)
            throws Exception {
        HostedClient client = host.connect();
        long id = 7;
        client.handle(call(id, 1, "BEGIN")).join();
        client.handle(call(id, 2, "INSERT INTO t VALUES (1)")).join();
        var running = client.handle(call(id, 3, before + ENDLESS));

        client.close();

        ByteReader answer = new ByteReader(Reply.decode(running.join()).part(), MalformedMessageException::undecodable);
        int flags = answer.octet();
        assertThat(SessionResponse.failure(answer).sqlState()).isEqualTo(reported.sqlState());
        assertThat(flags).as("the transaction is no longer open").isEqualTo(SessionResponse.FAILED);
        assertThat(rows()).isLessThanOrEqualTo(rowsMax);
    }

    private static byte[] call(long id, long number, String sql) {
        byte[] call = new SessionCall(List.of(), null, new SessionCall.Execute(Request.of(sql))).encode(1 << 10);
        return RemoteRequest.call(id, number, 60_000, true, "test.db", call);
    }
}
