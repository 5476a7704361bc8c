package io.quorlite.internal.sql.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ScriptedReplication;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.internal.remote.RemoteSession;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.replication.ReplicationStatus.Role;
import io.quorlite.testing.Full;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each test starts with a new leader that hosts an open transaction of a follower. */
@Full
@Timeout(120)
class LeaderSessionsTest {
    private static final long FOLLOWER = 2;

    private final ScriptedReplication replication = new ScriptedReplication() {
        @Override
        public CompletableFuture<byte[]> askLeader(byte[] request) {
            return leader.handle(ForwardedSqlRequest.decode(request));
        }

        @Override
        public List<MemberProgress> progress() {
            return List.of(new MemberProgress(FOLLOWER, 0, silentMillis, false));
        }
    };

    private volatile long now;
    private final Failover failover = new Failover(replication, () -> now);
    private long silentMillis;
    private long term;
    private MemberStore store;
    private LeaderSessions leader;
    private Session session;

    @BeforeEach
    void start(@TempDir Path temp) throws Exception {
        store = DatastoreAccess.open(
                DatastoreConfig.builder(temp).build(), (config, identity, directory) -> MemoryReplication.single());
        try (Session local = store.databases().source("app", true).open()) {
            local.execute(Request.of("CREATE TABLE t(n)"));
        }
        term = store.status().replication().term();
        report(Role.LEADER, term);
        failover.leaderChanged(1, term);
        var sql = DatastoreAccess.node(store).sql();
        leader = new LeaderSessions(replication, failover, sql.sessions(), sql.drain());
        session = new RemoteSession(
                new LeaderSqlTransport(replication, failover, FOLLOWER, Duration.ofSeconds(60)),
                Long.toHexString(Objects.requireNonNull(DatastoreAccess.database(store, "app"))
                        .id()),
                false);
        session.begin(Transaction.DEFERRED);
        session.execute(Request.of("INSERT INTO t VALUES (1)"));
    }

    @AfterEach
    void stop() {
        session.close();
        leader.close();
        store.close();
    }

    private void report(Role role, long reportedTerm) {
        replication.setStatus(new ReplicationStatus(1, role, reportedTerm, 0, 0, 0));
    }

    private void assertKept() {
        leader.tick();
        assertThatCode(session::commit).doesNotThrowAnyException();
    }

    private void assertClosed() {
        leader.tick();
        assertThatThrownBy(session::commit).hasMessageContaining("the server closed the session");
    }

    @Test
    void keepsSessionIfTickHasReadTheStatusBeforeTheElection() {
        report(Role.CANDIDATE, term - 1);

        assertKept();
    }

    @Test
    void keepsSessionOfFollowerThatHasNotYetRespondedToNewLeader() {
        silentMillis = Long.MAX_VALUE;

        assertKept();
    }

    @Test
    void closesSessionOfFollowerThatNeverResponds() {
        silentMillis = Long.MAX_VALUE;
        now = Duration.ofSeconds(6).toNanos();

        assertClosed();
    }

    @Test
    void rejectsCallUntilItKnowsItsOwnTerm() {
        failover.leaderChanged(0, term);

        assertThat(leader.handle(new ForwardedSqlRequest(FOLLOWER, term, new byte[0])))
                .isCompletedExceptionally();
    }

    @Test
    void closesSessionAfterSteppingDown() {
        report(Role.FOLLOWER, term);

        assertClosed();
    }

    @Test
    void closesSessionOfEarlierTerm() {
        report(Role.LEADER, term + 1);

        assertClosed();
    }
}
