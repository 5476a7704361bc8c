package io.quorlite.jdbc.session.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a client with a network timeout stops waiting for an unresponsive host, and reports the correct outcome.
 */
@Timeout(60)
class UnresponsiveHostTest {
    private static final int PATIENCE_MILLIS = 100;

    @TempDir
    private Path temp;

    private SessionHost host;
    private volatile boolean silent;
    private RemoteSession session;

    @BeforeEach
    void start() throws SessionException {
        PlainSessionSource database = new PlainSessionSource(temp.resolve("test.db"));
        host = new SessionHost((name, create) -> database, new HostLimits(9, 8 << 20, Duration.ofMinutes(5)));
        session = open();
        session.execute(Request.of("CREATE TABLE t(a)"));
    }

    @AfterEach
    void stop() {
        session.close();
        host.close();
    }

    private RemoteSession open() {
        DirectTransport line = new DirectTransport(host.connect(), 0, 60_000);
        return new RemoteSession(
                new SqlTransport() {
                    @Override
                    public CompletableFuture<byte[]> send(byte[] message) {
                        CompletableFuture<byte[]> reply = line.send(message);
                        return silent ? new CompletableFuture<>() : reply;
                    }

                    @Override
                    public int retryMillis() {
                        return line.retryMillis();
                    }

                    @Override
                    public int waitMillis() {
                        return line.waitMillis();
                    }

                    @Override
                    public int messageBytesMax() {
                        return line.messageBytesMax();
                    }

                    @Override
                    public void close() {
                        line.close();
                    }
                },
                "test.db",
                true);
    }

    private void givesUp(Condition condition, ThrowingCallable call) {
        session.giveUpAfter(PATIENCE_MILLIS);
        silent = true;
        SessionException failure = catchThrowableOfType(SessionException.class, call);
        silent = false;
        assertThat(failure.sqlState()).as(failure.getMessage()).isEqualTo(condition.sqlState());
        assertThat(session.gaveUp()).isTrue();
        assertThat(session.inTransaction()).isFalse();
        assertThat(catchThrowableOfType(SessionException.class, () -> session.describe("SELECT 1"))
                        .is(Condition.CLOSED))
                .isTrue();
    }

    private Object rows() throws SessionException {
        try (RemoteSession other = open()) {
            Rows rows = other.execute(Request.of("SELECT count(*) FROM t"))
                    .all()
                    .get(0)
                    .rows();
            return Objects.requireNonNull(
                    Objects.requireNonNull(rows).first().rows().get(0)[0]);
        }
    }

    @Test
    void timedOutCommitHasUnknownOutcome() throws SessionException {
        session.begin(Transaction.DEFERRED);
        session.execute(Request.of("INSERT INTO t VALUES (1)"));
        givesUp(Condition.OUTCOME_UNKNOWN, session::commit);
        assertThat(rows()).isEqualTo(1L);
    }

    @Test
    void timedOutAutoCommitWriteHasUnknownOutcome() {
        givesUp(Condition.OUTCOME_UNKNOWN, () -> session.execute(Request.of("INSERT INTO t VALUES (1)")));
    }

    @Test
    void timeoutInOpenTransactionRollsItBack() throws SessionException {
        session.begin(Transaction.DEFERRED);
        session.execute(Request.of("INSERT INTO t VALUES (1)"));
        givesUp(Condition.SUSPECT_STATEMENT, () -> session.execute(Request.of("INSERT INTO t VALUES (2)")));
        assertThat(rows()).isEqualTo(0L);
    }

    @Test
    void shorterProbeTimeoutDoesNotCloseSession() {
        session.giveUpAfter(60_000);
        silent = true;
        assertThat(session.answers(PATIENCE_MILLIS)).isFalse();
        assertThat(session.gaveUp()).isFalse();
        silent = false;
        assertThat(session.answers(30_000)).isTrue();
        session.giveUpAfter(PATIENCE_MILLIS);
        silent = true;
        assertThat(session.answers(0)).isFalse();
        assertThat(session.gaveUp()).isTrue();
    }

    /** The host cancels the statement and reports that before the client gives up. */
    @Test
    void statementTimeoutKeepsConnectionOpen() {
        session.giveUpAfter(PATIENCE_MILLIS);
        Request endless = new Request(
                "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n",
                Request.of("").parameters(),
                1,
                PATIENCE_MILLIS,
                Transaction.DEFERRED);
        SessionException failure = catchThrowableOfType(SessionException.class, () -> session.execute(endless));
        assertThat(failure.is(Condition.CANCELLED)).as(failure.getMessage()).isTrue();
        assertThat(session.gaveUp()).isFalse();
    }
}
