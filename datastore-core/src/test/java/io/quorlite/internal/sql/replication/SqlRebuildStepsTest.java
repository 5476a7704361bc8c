package io.quorlite.internal.sql.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ScriptedReplication;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.membership.roles.Fitness;
import io.quorlite.internal.node.MemberNode;
import io.quorlite.internal.sql.storage.SqlDatabase.Environment;
import io.quorlite.internal.sql.storage.SqlDatabases;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.ReplicationStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests, step by step, how a member handles an SQL database that it cannot serve. {@link SqlRebuildTest} tests whole
 * clusters.
 */
@Timeout(60)
class SqlRebuildStepsTest {

    @TempDir
    Path temp;

    private final Group group = new Group();
    private MemberStore store;
    private SqlDatabases databases;

    /** A scripted group of three voters and a learner. */
    private static final class Group extends ScriptedReplication {

        long self = 1;
        long leader = 1;

        int copiesWanted;

        @Override
        public ReplicationStatus status() {
            ReplicationStatus.Role role =
                    self == leader ? ReplicationStatus.Role.LEADER : ReplicationStatus.Role.FOLLOWER;
            return new ReplicationStatus(self, role, 1, leader, 0, 0);
        }

        @Override
        public CompletableFuture<Void> fetchDatabase(long leastIndex, Installation installation) {
            copiesWanted++;
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public List<Member> members() {
            return List.of(member(3, false), member(1, false), member(4, true), member(2, false));
        }

        private static Member member(long id, boolean learner) {
            return new Member(id, "m" + id, new PeerAddress("127.0.0.1", 2380), learner);
        }

        @Override
        public boolean canFetchDatabase() {
            return true;
        }
    }

    @BeforeEach
    void open() throws Exception {
        Member self = new Member(0, "default", new PeerAddress("127.0.0.1", 2380), false);
        store = DatastoreAccess.open(
                DatastoreConfig.builder(temp.resolve("keys"))
                        .peers(List.of(self))
                        .peerAdvertise(self.peerAddress())
                        .build(),
                (config, identity, directory) -> new ScriptedReplication());
        databases = new SqlDatabases(
                temp.resolve("sql"),
                new Environment(
                        (round, term, lost) -> {}, 1, 1, () -> 0, () -> 0, () -> null, Runnable::run, failure -> {}));
        databases.reconcile(Set.of(1L));
    }

    @AfterEach
    void close() {
        databases.close();
        store.close();
    }

    private void markCorrupt() {
        Objects.requireNonNull(databases.get(1)).markCorrupt(new CorruptDatabaseException("made by a test"));
    }

    private Fitness tick() {
        MemberNode node = DatastoreAccess.node(store);
        SqlRebuild rebuild = new SqlRebuild("m", node.state(), node.log().applied(), group, databases, Runnable::run);
        rebuild.tick();
        return rebuild.fitness();
    }

    @Test
    void leaderLowersItsFitnessInsteadOfFetchingSnapshot() {
        assertThat(tick()).isEqualTo(Fitness.FIT);
        markCorrupt();

        assertThat(tick()).isEqualTo(Fitness.REPAIRING);
        assertThat(group.copiesWanted).isZero();
    }

    @Test
    void followerFetchesSnapshotOfCorruptDatabase() {
        group.leader = 3;
        tick();
        assertThat(group.copiesWanted).isZero();

        markCorrupt();
        tick();

        assertThat(group.copiesWanted).isOne();
    }
}
