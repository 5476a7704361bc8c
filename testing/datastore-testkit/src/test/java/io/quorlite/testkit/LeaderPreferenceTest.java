package io.quorlite.testkit;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.ClusterMembers;
import io.quorlite.internal.membership.UpgradeLease;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests two servers, of which A is the first leader, and an arbiter. */
@Full
@RealTime
@Timeout(180)
class LeaderPreferenceTest {
    private static final int WRITES = 200;

    private TestCluster cluster;
    private TestMember a;
    private TestMember b;
    private TestMember arbiter;

    @BeforeEach
    void start() {
        cluster = TestCluster.startThree();
        a = cluster.leader();
        b = cluster.member(a.number() % 3 + 1);
        arbiter = cluster.member(b.number() % 3 + 1);
        membership().setArbiter(id(arbiter), true).join();
        cluster.awaitServing();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ClusterMembers membership() {
        return b.store().membership();
    }

    private static long id(TestMember member) {
        return member.store().status().replication().memberId();
    }

    private static long term(TestMember member) {
        return member.store().status().replication().term();
    }

    private void awaitLeader(TestMember member) {
        await(member.name() + " to lead", () -> cluster.leader() == member);
    }

    @Test
    void laggingServerEndsAsLeaderWithEveryWriteAfterTheLeaderIsKilled() {
        cluster.cutOff(b);
        long revision = 0;
        for (int i = 0; i < WRITES; i++) {
            revision = a.store()
                    .put(Op.Put.of(Bytes.utf8("key" + i), Bytes.utf8("value")))
                    .join()
                    .revision();
        }
        assertThat(b.store().revision()).isLessThanOrEqualTo(revision - WRITES);
        long term = term(a);

        a.kill();
        cluster.heal();

        awaitLeader(b);
        cluster.awaitServing();
        assertHasRevision(b, revision);
        assertThat(term(b)).as("the arbiter led one term in between").isGreaterThanOrEqualTo(term + 2);
        cluster.awaitEqual();
    }

    @SafetyVerdict
    private static void assertHasRevision(TestMember member, long revision) {
        assertThat(member.store().revision()).isEqualTo(revision);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serverThatIsBeingUpgradedDoesNotReceiveLeadership(boolean hasIndexShifted) throws Exception {
        long index = cluster.members().stream()
                .filter(each -> Long.compareUnsigned(id(each), id(b)) < 0)
                .count();
        long ttlSeconds = 6 * UpgradeLease.NODES_MAX + index + (hasIndexShifted ? 1 : 0);
        if (hasIndexShifted) {
            a.store().grantLease(UpgradeLease.claimOf(b.name()), ttlSeconds).join();
        }
        a.store().grantLease(UpgradeLease.ID, ttlSeconds).join();
        b.store().checkLinearizable().join();
        TimeUnit.SECONDS.sleep(1); // a member rereads the lease five times a second
        a.store().transferLeadership(id(arbiter)).join();
        a.kill();
        awaitLeader(arbiter);
        long term = term(arbiter);

        TimeUnit.SECONDS.sleep(2); // eight of the arbiter's queries
        assertThat(term(arbiter)).isEqualTo(term);

        arbiter.store().revokeLease(UpgradeLease.ID).join();
        awaitLeader(b);
    }

    @Test
    @Hunt
    void leaderMovesIntoLeaderDomainButManualTransferStaysInEffect() throws Exception {
        membership().setFailureDomain(id(b), "site-b").join();
        membership().setLeaderDomain("site-b").join();
        awaitLeader(b);

        b.store().transferLeadership(id(a)).join();
        assertThat(cluster.leader()).isSameAs(a);
        long term = term(a);
        TimeUnit.SECONDS.sleep(22); // longer than A's second wait for B
        assertThat(term(a)).isEqualTo(term);
    }

    @Test
    void rejectsUnknownMemberAndMalformedDomain() {
        assertThatThrownBy(() -> membership().setArbiter(42, true).join())
                .hasMessageContaining("no member 000000000000002a");
        assertThatThrownBy(() -> membership().setLeaderDomain("a\nb")).isInstanceOf(IllegalArgumentException.class);
        assertThat(membership().arbiters()).containsExactly(id(arbiter));
    }
}
