package io.quorlite.internal.sql.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.common.internal.ThreadTag;
import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Full
@Timeout(120)
class DrainableSessionTest {
    private static final Request INSERT = Request.of("INSERT INTO t VALUES (1)");

    private long now;
    private final WriteDrain drain = new WriteDrain(Long.MAX_VALUE, () -> now);
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
    private volatile boolean leading = true;
    private MemberStore store;

    @BeforeEach
    void start(@TempDir Path temp) throws Exception {
        store = DatastoreAccess.open(
                DatastoreConfig.builder(temp).build(), (config, identity, directory) -> MemoryReplication.single());
        try (Session session = store.databases().source("app", true).open()) {
            session.execute(Request.of("CREATE TABLE t(n)"));
        }
    }

    @AfterEach
    void stop() {
        store.close();
        threads.shutdownNow();
    }

    private Session open(int termsAgo) throws SessionException {
        SqlDatabase database = Objects.requireNonNull(DatastoreAccess.database(store, "app"));
        var origin = new DrainableSession.Origin(store.status().replication().term() - termsAgo, () -> false);
        return new DrainableSession(
                drain, () -> leading, origin, permit -> database.open(() -> {}, () -> true, threads, permit));
    }

    @Test
    void sessionOfEarlierTermCannotWrite() throws Exception {
        try (Session late = open(1)) {
            assertThatThrownBy(() -> late.execute(INSERT)).hasMessageContaining("the leader changed");
        }
    }

    @Test
    void drainWaitsOnlyForTransactionsThatHaveReturnedResults() throws Exception {
        try (Session holder = open(0);
                Session reader = open(0);
                Session waiter = open(0)) {
            reader.begin(Transaction.DEFERRED);
            reader.execute(Request.of("SELECT 1"));
            holder.begin(Transaction.DEFERRED);
            holder.execute(INSERT);
            waiter.begin(Transaction.DEFERRED);
            FutureTask<Results> queued = new FutureTask<>(() -> waiter.execute(INSERT));
            Thread thread = DaemonThreads.start("waiter", queued);
            Polling.await("the wait for the lock", () -> thread.getState() == Thread.State.TIMED_WAITING);

            assertThat(drain.advance()).isFalse();
            assertThatThrownBy(queued::get).hasMessageContaining("the leader changed");
            holder.commit();
            assertThat(drain.advance()).isFalse();
            reader.execute(INSERT);
            reader.commit();
            assertThat(drain.advance()).isTrue();
        }
    }

    /**
     * A database learns of the lost leadership through its apply queue, which can be later than the end of the drain.
     */
    @Test
    void formerLeaderRejectsDelayedTransactionAfterDrainHasEnded() throws Exception {
        try (Session delayed = open(0)) {
            assertThat(drain.advance()).isTrue();
            leading = false;
            drain.end();

            assertThatThrownBy(() -> delayed.begin(Transaction.DEFERRED)).hasMessageContaining("the leader changed");
            assertThatThrownBy(() -> delayed.execute(INSERT)).hasMessageContaining("the leader changed");
        }
    }

    @Test
    void admitsTaggedCallOnlyWhileDrainWaits() throws Exception {
        Request tagged = Request.of(ThreadTag.random() + INSERT.sql());
        try (Session outer = open(0);
                Session nested = open(0)) {
            outer.begin(Transaction.DEFERRED);
            assertThat(drain.advance()).isFalse();
            nested.execute(tagged);
            outer.commit();
            assertThat(drain.advance()).isTrue();

            assertThatThrownBy(() -> nested.execute(tagged)).hasMessageContaining("the leader changed");
        }
    }

    @Test
    void drainWaitsForFollowerBetweenTwoPolls() {
        drain.pollExpected();
        assertThat(drain.advance()).isFalse();
        assertThat(drain.holdsPolls()).isFalse();

        now += WriteDrain.REPOLL_NANOS;
        assertThat(drain.advance()).isTrue();
        assertThat(drain.holdsPolls()).isTrue();
    }

    @Test
    void closingFollowerDoesNotWaitAndAdmitsNothingIfElected() {
        WriteDrain closing = new WriteDrain(Long.MAX_VALUE, () -> now++);
        closing.enter();

        closing.awaitBeforeClose(() -> false);

        assertThat(now).as("clock readings").isEqualTo(1);
        assertThat(closing.rejects(false)).isTrue();
        assertThat(closing.rejects(true)).isTrue();
    }

    @Test
    void drainTimesOutAndAdmitsWritesAfterFailedTransfer() throws Exception {
        try (Session idle = open(0);
                Session writer = open(0)) {
            idle.begin(Transaction.DEFERRED);
            assertThat(drain.advance()).isFalse();
            now = WriteDrain.NANOS_MAX;
            assertThat(drain.advance()).isTrue();

            drain.end();

            assertThat(writer.execute(INSERT).all().get(0).changes()).isEqualTo(1);
        }
    }
}
