package io.quorlite.node.internal.cluster.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.Role;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.node.internal.cluster.join.JoinFixture.JoiningNode;
import io.quorlite.node.internal.cluster.pki.DenyList;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RealTime
class JoinReconcilerTest {
    private static final Duration LATER = Duration.ofSeconds(80);

    @TempDir
    Path folder;

    private JoinFixture cluster;
    private JoinReconciler keeper;
    private JoiningNode n2;
    private JoinToken token;

    @BeforeEach
    void start() throws Exception {
        cluster = new JoinFixture(folder);
        keeper =
                new JoinReconciler(cluster.records, cluster.members, cluster, cluster.admissions.tokens(), cluster.now);
        n2 = cluster.joiningNode("n2", "10.0.0.12:2380");
        token = cluster.token();
    }

    @AfterEach
    void stop() {
        keeper.close();
    }

    @Test
    void addsJoiningNodeAsLearner() {
        n2.join(token);

        keeper.reconcile();

        assertThat(cluster.members.all())
                .extracting(Member::name, Member::learner)
                .containsExactly(tuple("n1", false), tuple("n2", true));
    }

    @Test
    void retriesAddingLearnerWithBackoff() {
        n2.join(token);
        cluster.members.failNext(DatastoreException.Kind.MEMBERSHIP);
        cluster.members.failNext(DatastoreException.Kind.OVERLOADED);

        keeper.reconcile();
        keeper.reconcile(); // still within the backoff
        assertThat(cluster.members.all()).hasSize(1);
        cluster.now.advance(Duration.ofSeconds(1));
        keeper.reconcile();
        assertThat(cluster.members.all()).hasSize(1);
        cluster.now.advance(Duration.ofSeconds(1));
        keeper.reconcile();

        assertThat(cluster.members.all()).hasSize(2);
    }

    @Test
    void rollsBackJoinAfterDeadline() {
        long id = n2.join(token).invitation().memberId();
        keeper.reconcile();
        assertThat(cluster.members.all()).hasSize(2);

        cluster.now.advance(LATER);
        keeper.reconcile();

        DenyList denyList = new DenyList();
        denyList.follow(cluster.records);
        assertThat(cluster.members.all()).hasSize(1);
        assertThat(cluster.records.list(PendingJoin.RECORDS)).isEmpty();
        assertThat(cluster.records.get(MemberAttributes.recordName(id))).isEmpty();
        assertThat(denyList.denies(id)).isTrue();
        assertThat(cluster.admissions.tokens().get(token.id()).uses()).isEmpty();
    }

    @Test
    void tokenIsReusableAfterRollbackWithNewMemberId() {
        JoinGrant first = n2.join(token);
        keeper.reconcile();
        cluster.now.advance(LATER);
        keeper.reconcile();

        JoinGrant second = n2.join(token);
        keeper.reconcile();

        assertThat(second.memberId()).isNotEqualTo(first.memberId());
        assertThat(cluster.members.all()).hasSize(2);
    }

    @Test
    void rollsBackJoinThatNeverReachedRaftGroup() {
        long id = n2.join(token).invitation().memberId();
        cluster.now.advance(LATER);

        keeper.reconcile();

        assertThat(cluster.records.list(PendingJoin.RECORDS)).isEmpty();
    }

    @Test
    void completesJoinOnceNodeHasRole() {
        long id = n2.join(token).invitation().memberId();
        cluster.records
                .commit(SystemTxn.put(
                        MemberAttributes.recordName(id),
                        new MemberAttributes("", 0, Role.STANDBY, null, false, false, false).encode()))
                .join();

        keeper.reconcile();
        cluster.now.advance(LATER);
        keeper.reconcile();

        assertThat(cluster.members.all()).hasSize(2);
        assertThat(cluster.records.list(PendingJoin.RECORDS)).isEmpty();
        assertThat(cluster.admissions.tokens().get(token.id()).uses()).hasSize(1);
    }

    @Test
    void doesNothingOnFollower() {
        n2.join(token);
        keeper.reconcile();
        cluster.now.advance(LATER);
        cluster.leaderId = 0x12;

        keeper.reconcile();

        assertThat(cluster.members.all()).hasSize(2);
    }
}
