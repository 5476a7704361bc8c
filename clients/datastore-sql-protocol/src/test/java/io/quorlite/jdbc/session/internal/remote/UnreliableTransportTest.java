package io.quorlite.jdbc.session.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.internal.remote.DirectTransport.Fate;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the reported outcome of each write is correct, whichever messages are lost or delayed. */
@Timeout(120)
class UnreliableTransportTest {
    private static final int WRITES = Effort.of(400);
    private static final int LOST_PERCENT = 25;

    @TempDir
    private Path temp;

    /**
     * Writes over a lossy transport.
     *
     * @param patienceMillis the retry period; with 0, the transport is replaced after each failure
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 10_000})
    void reportedOutcomesMatchDatabase(int patienceMillis) throws SessionException {
        long seed = Seeds.first();
        Random random = new Random(seed);
        PlainSessionSource database = new PlainSessionSource(temp.resolve("test.db"));
        List<Long> kept = new ArrayList<>();
        List<Long> notKept = new ArrayList<>();
        List<DirectTransport> late = new ArrayList<>();
        try (Session direct = database.open();
                SessionHost host = new SessionHost(
                        (name, create) -> database, new HostLimits(100, 64 << 20, Duration.ofMinutes(5)))) {
            direct.execute(Request.of("CREATE TABLE t(a)"));
            DirectTransport line = new DirectTransport(host.connect(), patienceMillis, 60_000);
            RemoteSession session = new RemoteSession(line, "test.db", true);
            for (long i = 0; i < WRITES; i++) {
                line.next(fates(random));
                try {
                    write(session, i, random.nextBoolean());
                    kept.add(i);
                } catch (SessionException e) {
                    if (!e.is(Condition.OUTCOME_UNKNOWN)) {
                        notKept.add(i);
                    }
                    line.next(); // deliver all further messages
                    if (patienceMillis == 0) {
                        session.close();
                        late.add(line);
                        line = new DirectTransport(host.connect(), patienceMillis, 60_000);
                        session = new RemoteSession(line, "test.db", true);
                    }
                    session.rollback();
                }
                if (random.nextInt(4) == 0) {
                    line.deliverLate();
                    late.forEach(DirectTransport::deliverLate);
                }
            }
            line.next();
            line.deliverLate();
            session.close();
            List<Long> rows = rows(direct);
            assertThat(rows).as("seed %d", seed).doesNotHaveDuplicates().containsAll(kept);
            assertThat(rows).as("seed %d", seed).doesNotContainAnyElementsOf(notKept);
            assertThat(kept).as("seed %d", seed).hasSizeGreaterThan(WRITES / 4);
        }
    }

    /** Returns random fates for the next few messages. */
    private static Fate[] fates(Random random) {
        Fate[] fates = new Fate[4];
        for (int i = 0; i < fates.length; i++) {
            fates[i] = random.nextInt(100) < LOST_PERCENT
                    ? Fate.values()[1 + random.nextInt(Fate.values().length - 1)]
                    : Fate.DELIVERED;
        }
        return fates;
    }

    private static void write(Session session, long number, boolean inTransaction) throws SessionException {
        if (inTransaction) {
            session.begin(Transaction.DEFERRED);
            session.execute(Request.of("SELECT count(*) FROM t"));
        }
        session.execute(Request.of("INSERT INTO t VALUES (?)", number));
        session.commit();
    }

    private static List<Long> rows(Session session) throws SessionException {
        Rows rows = session.execute(
                        new Request("SELECT a FROM t", Request.of("").parameters(), WRITES, 0, Transaction.DEFERRED))
                .all()
                .get(0)
                .rows();
        return Objects.requireNonNull(rows).first().rows().stream()
                .map(row -> (Long) row[0])
                .toList();
    }
}
