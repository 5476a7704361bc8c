package io.quorlite.node.internal.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.IndexMemory;
import io.quorlite.datastore.internal.Role;
import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.MemberState;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.api.SqlQuotaUsage;
import io.quorlite.node.internal.admin.status.ClusterSummary.MemberResponse;
import io.quorlite.node.internal.data.backup.BackupStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the members' responses are aggregated into the cluster's status. */
class ClusterSummaryTest extends SummaryInputs {
    /** Returns the codes and texts of the warnings about three voters with these heaps, of which n3 is an arbiter. */
    private List<String> leaderWarnings(long leader, String leaderDomain, long... heapMebibytes) {
        known.clear();
        voters(2);
        member(3, false, MemberAttributes.NONE.arbiter(true));
        for (int id = 1; id <= 3; id++) {
            index = new IndexMemory(1 << 20, heapMebibytes[id - 1] << 20);
            answers.put((long) id, MemberResponse.of(status(id, leader, 1_000, ENDS)));
        }
        ClusterStatus cluster = ClusterSummary.of(status(1, leader, 1_000, ENDS), known, answers, NOW);
        return LeaderWarnings.of(cluster.members(), answers.values(), leaderDomain).stream()
                .map(warning -> warning.code() + " " + warning.text())
                .toList();
    }

    @Test
    void warnsOnlyIfArbiterHasTheSmallestHeap() {
        assertThat(leaderWarnings(1, "", 512, 256, 128))
                .singleElement()
                .asString()
                .startsWith("W-ARBITER-HEAP the heap of the arbiter n3 limits");
        assertThat(leaderWarnings(1, "", 512, 128, 128)).isEmpty();
        assertThat(leaderWarnings(1, "", 512, 64, 128)).isEmpty();
    }

    @Test
    void warnsIfArbiterLeadsOrLeaderDomainHasNoVoter() {
        assertThat(leaderWarnings(3, "", 128, 128, 128))
                .singleElement()
                .asString()
                .startsWith("W-ARBITER-LEADS");
        assertThat(leaderWarnings(1, "site-a", 128, 128, 128))
                .singleElement()
                .asString()
                .startsWith("W-LEADER-DOMAIN");
    }

    @Test
    void warningOfSingleArbiterDoesNotWaitForAVoter() {
        member(1, false, MemberAttributes.NONE.arbiter(true));
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));

        assertThat(LeaderWarnings.of(summary(1, 1).members(), answers.values(), ""))
                .singleElement()
                .extracting(ClusterStatus.Warning::text)
                .asString()
                .contains("has no ordinary member", "add-node", "[on n1] node-agent config set cluster.role=auto")
                .doesNotContain("voter");
    }

    private void heard(long id, @Nullable Long silentMillis) {
        progress.add(new NodeStatus.Progress(hex(id), 990, silentMillis, false));
    }

    private ClusterStatus summary(long local, long leaderId) {
        return ClusterSummary.of(status(local, leaderId, 1_000, ENDS), known, answers, NOW);
    }

    @Test
    void reportsFullDiskAsDegradedAndLowSpaceAsWarning() {
        voters(3);
        heard(2, 10L);
        heard(3, 10L);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        disk = new NodeStatus.Disk("full", 60L << 20, 100L << 30);
        answers.put(2L, MemberResponse.of(status(2, 1, 1_000, ENDS)));
        disk = new NodeStatus.Disk("scarce", 1L << 30, 100L << 30);
        answers.put(3L, MemberResponse.of(status(3, 1, 1_000, ENDS)));

        ClusterStatus status = summary(1, 1);

        assertThat(status.degraded())
                .startsWith("the disk of n2 is full: that node accepts only reads, and writes that free space.");
        assertThat(status.members().get(1).message()).isEqualTo("its disk is full (62.9 MB free)");
        assertThat(status.warnings())
                .containsExactly(new ClusterStatus.Warning(
                        "W-DISK",
                        "n3 is low on disk space: 1.1 GB free of 107 GB. Writes are rejected when the disk is full."));
    }

    @Test
    void warnsOfNearlyUsedOrInconsistentSqlQuota() {
        voters(3);
        sqlRoom = new SqlQuotaUsage(950_000_000, 1_000_000_000);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        answers.put(2L, MemberResponse.of(status(2, 1, 1_000, ENDS)));
        assertThat(summary(1, 1).warnings()).singleElement().satisfies(warning -> {
            assertThat(warning.code()).isEqualTo("W-SQL-QUOTA");
            assertThat(warning.text()).startsWith("SQL databases use 950 MB of their quota of 1.0 GB.");
        });

        sqlRoom = new SqlQuotaUsage(100_000_000, 1_000_000_000);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        sqlRoom = null;
        answers.put(3L, MemberResponse.of(status(3, 1, 1_000, ENDS)));
        assertThat(summary(1, 1).warnings()).singleElement().satisfies(warning -> {
            assertThat(warning.code()).isEqualTo("W-SQL-QUOTAS");
            assertThat(warning.text()).contains("the leader's quota applies: n1 1.0 GB, n2 1.0 GB, n3 none.");
        });
        assertThat(summary(1, 1).sqlRoom()).isEqualTo(new SqlQuotaUsage(100_000_000, 1_000_000_000));
    }

    @Test
    void reportsCorruptionWithItsRemedy() {
        voters(3);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        answers.put(2L, MemberResponse.of(status(2, 1, 1_000, ENDS)));
        alarms = List.of("CORRUPT rebuilding");
        answers.put(3L, MemberResponse.of(status(3, 1, 900, ENDS)));
        alarms = List.of();

        ClusterStatus status = summary(1, 1);

        assertThat(status.degraded())
                .isEqualTo("n3: its data is corrupt and is being replaced by a snapshot from another node; it votes but"
                        + " serves no requests");
        assertThat(status.faultTolerance()).isZero();

        known.remove(2);
        known.remove(1);
        answers.clear();
        alarms = List.of("CORRUPT");
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        assertThat(summary(1, 1).degraded()).containsSubsequence("recover salvage", "Restore only the lost parts");
    }

    @Test
    void corruptMemberWithoutAdminApiIsReportedAsRebuilding() {
        damaged = 3;
        voters(3);
        heard(3, 10L);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        answers.put(2L, MemberResponse.of(status(2, 1, 1_000, ENDS)));
        answers.put(3L, MemberResponse.failed("connection refused"));

        assertThat(summary(1, 1).degraded()).startsWith("n3: its data is corrupt");
    }

    @Test
    void threeHealthyVotersTolerateOneFailure() {
        voters(3);
        for (long id = 1; id <= 3; id++) {
            answers.put(id, MemberResponse.of(status(id, 1, 1_000 - id, ENDS)));
        }

        ClusterStatus cluster = summary(2, 1);

        assertThat(cluster.ha()).isTrue();
        assertThat(cluster.faultTolerance()).isEqualTo(1);
        assertThat(cluster.quorum()).isEqualTo(new ClusterStatus.Quorum(3, 3, 2));
        assertThat(cluster.leader()).isEqualTo("n1");
        assertThat(cluster.degraded()).isNull();
        assertThat(cluster.members()).extracting(MemberStatus::lagEntries).containsExactly(1L, 2L, 3L);
        assertThat(cluster.members().get(0).message()).isEqualTo("Healthy with 2 known peers");
    }

    @Test
    void cutLinkIsNotReportedAsStoppedNode() {
        voters(3);
        heard(3, 4_000L);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        answers.put(2L, MemberResponse.of(status(2, 1, 1_000, ENDS)));
        answers.put(3L, new MemberResponse(null, "timeout", "n2"));

        assertThat(summary(1, 1).degraded())
                .isEqualTo("n3 runs and responds to n2, but not to n1. Check the network between n1 and n3");
    }

    @Test
    void downVoterDegradesClusterAndSuggestsRemedy() {
        voters(3);
        heard(3, 4_000L);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        answers.put(2L, MemberResponse.of(status(2, 1, 1_000, ENDS)));
        answers.put(3L, MemberResponse.failed("connection refused"));

        ClusterStatus cluster = summary(1, 1);

        assertThat(cluster.ha()).isFalse();
        assertThat(cluster.degraded())
                .isEqualTo("losing one more node stops writes. Start n3: [on n3] node-agent start --data-dir /data/n3."
                        + " Only if n3 is permanently lost, remove and replace it:"
                        + " node-agent remove-node n3");
        assertThat(cluster.members().get(2).state()).isEqualTo(MemberState.DOWN);
        assertThat(cluster.members().get(2).downMillis()).isEqualTo(4_000L);
        assertThat(cluster.members().get(2).lagEntries())
                .as("what the leader knows")
                .isEqualTo(10L);
        assertThat(cluster.members().get(2).message()).isEqualTo("not reachable: connection refused");
    }

    @Test
    void listsUnreachableVotersWithoutQuorum() {
        voters(3);
        answers.put(1L, MemberResponse.of(status(1, 0, 1_000, ENDS)));
        answers.put(2L, MemberResponse.failed("timeout"));
        answers.put(3L, MemberResponse.failed("TLS: expired certificate"));

        assertThat(summary(1, 0).ha()).isFalse();
        assertThat(summary(1, 0).faultTolerance()).isZero();
        assertThat(summary(1, 0).degraded())
                .isEqualTo("No leader: 1 of 3 voters reachable (n1). Not reachable: n2 (timeout), n3 (TLS: expired"
                        + " certificate). Start or reconnect them: [on n2] node-agent start --data-dir /data/n2;"
                        + " [on n3] node-agent start --data-dir /data/n3."
                        + " If their addresses have changed, see: node-agent help recover set-addresses."
                        + " Only if they are permanently lost, see: node-agent help recover");
    }

    @Test
    void namesTheVoterThatAnElectionWaitsForAfterARollback() {
        voters(3);
        answers.put(1L, MemberResponse.of(status(1, 0, 1_000, ENDS)));
        answers.put(2L, MemberResponse.of(status(2, 0, 900, ENDS)));
        lastIndex = 900;
        answers.put(3L, MemberResponse.of(status(3, 0, 900, ENDS)));
        assertThat(summary(1, 0).degraded()).endsWith("An election is in progress.");

        answers.put(2L, MemberResponse.of(status(2, 0, 900, ENDS)));

        assertThat(summary(1, 0).degraded()).contains("n1 has committed writes that a quorum has lost");
    }

    @Test
    void faultToleranceDependsOnReachableVoters() {
        voters(5);
        for (long id = 1; id <= 5; id++) {
            answers.put(id, MemberResponse.of(status(id, 1, 1_000, ENDS)));
        }
        assertThat(summary(1, 1).faultTolerance()).isEqualTo(2);

        answers.put(5L, MemberResponse.failed("connection refused"));
        assertThat(summary(1, 1).faultTolerance()).isEqualTo(1);
        assertThat(summary(1, 1).ha()).isTrue();

        answers.put(4L, MemberResponse.failed("timeout"));
        assertThat(summary(1, 1).faultTolerance()).isZero();
        assertThat(summary(1, 1).ha()).isFalse();
    }

    @Test
    void faultToleranceIsZeroWithoutLeader() {
        voters(3);
        for (long id = 1; id <= 3; id++) {
            answers.put(id, MemberResponse.of(status(id, 0, 1_000, ENDS)));
        }

        assertThat(summary(1, 0).ha()).isFalse();
        assertThat(summary(1, 0).faultTolerance()).isZero();
    }

    @Test
    void voterReceivingSnapshotAddsNoFaultTolerance() {
        voters(3);
        progress.add(new NodeStatus.Progress(hex(3), 0, 10L, true));
        for (long id = 1; id <= 3; id++) {
            answers.put(id, MemberResponse.of(status(id, 1, 1_000, ENDS)));
        }

        assertThat(summary(1, 1).faultTolerance()).isZero();
    }

    @Test
    void voterWithoutLeaderAddsNoFaultTolerance() {
        voters(3);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        answers.put(2L, MemberResponse.of(status(2, 1, 1_000, ENDS)));
        answers.put(3L, MemberResponse.of(status(3, 0, 1_000, ENDS)));

        assertThat(summary(1, 1).faultTolerance()).isZero();
    }

    @Test
    void warnsThatTwoVotersTolerateNoFailure() {
        voters(2);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        answers.put(2L, MemberResponse.of(status(2, 1, 1_000, ENDS)));

        ClusterStatus cluster = summary(1, 1);

        assertThat(cluster.ha()).isFalse();
        assertThat(cluster.degraded()).isNull();
        assertThat(cluster.warnings()).extracting(ClusterStatus.Warning::code).containsExactly("W-TWO-VOTERS");
    }

    @Test
    void replicatingMemberWithUnreachableAdminApiIsDegradedNotDown() {
        voters(3);
        heard(3, 40L);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        answers.put(2L, MemberResponse.of(status(2, 1, 1_000, ENDS)));
        answers.put(3L, MemberResponse.failed("timeout"));

        ClusterStatus cluster = summary(1, 1);

        assertThat(cluster.quorum().healthy()).isEqualTo(3);
        assertThat(cluster.members().get(2).state()).isEqualTo(MemberState.DEGRADED);
        assertThat(cluster.degraded()).isEqualTo("n3: replicating, but its admin API is not reachable: timeout");
    }

    @Test
    void learnersShowTheirRoleAndDoNotCountForQuorum() {
        voters(3);
        member(4, true, new MemberAttributes("", 0, Role.STANDBY, null, false, false, false));
        member(5, true, new MemberAttributes("", 0, Role.SPARE, null, true, false, false));
        for (long id = 1; id <= 4; id++) {
            answers.put(id, MemberResponse.of(status(id, 1, 1_000, ENDS)));
        }
        answers.put(5L, MemberResponse.failed("connection refused"));

        ClusterStatus cluster = summary(1, 1);

        assertThat(cluster.members())
                .extracting(MemberStatus::role)
                .containsExactly("voter", "voter", "voter", "standby", "joining");
        assertThat(cluster.quorum()).isEqualTo(new ClusterStatus.Quorum(3, 3, 2));
        assertThat(cluster.degraded())
                .isEqualTo(
                        "n5 is down; all voters are up. Start n5. Only if n5 is permanently lost, remove and replace it:"
                                + " node-agent remove-node n5");
    }

    @Test
    void warnsOfCertificatesThatWereNotRenewed() {
        voters(1);
        answers.put(
                1L,
                MemberResponse.of(
                        status(1, 1, 1_000, NOW.plus(Duration.ofDays(3)).toString())));

        assertThat(summary(1, 1).warnings())
                .extracting(ClusterStatus.Warning::text)
                .containsExactly("the certificate of n1 expires in 3 d and has not been renewed");
    }

    @Test
    void namesTheLauncherForCertificatesThatNoNodeRenews() {
        adminAddress = null;
        voters(1);
        answers.put(
                1L,
                MemberResponse.of(
                        status(1, 1, 1_000, NOW.plus(Duration.ofDays(10)).toString())));

        assertThat(summary(1, 1).warnings())
                .extracting(ClusterStatus.Warning::text)
                .singleElement()
                .asString()
                .startsWith("a certificate of n1 expires in 10 d. Replace the files that its launcher supplies");
    }

    @Test
    void warnsOfExpiredCertificateAndExplainsRenewal() {
        voters(3);
        answers.put(
                1L, MemberResponse.of(status(1, 0, 1_000, NOW.minusSeconds(60).toString())));

        assertThat(summary(1, 0).warnings())
                .singleElement()
                .satisfies(warning -> assertThat(warning.code()).isEqualTo("W-CERTIFICATE"))
                .extracting(ClusterStatus.Warning::text)
                .asString()
                .startsWith("the certificate of n1 has expired")
                .contains("renewed automatically when that node reaches a leader");
    }

    private static ClusterSummary.Validity ending(int days) {
        return new ClusterSummary.Validity(NOW.minus(Duration.ofDays(1)), NOW.plus(Duration.ofDays(days)));
    }

    @Test
    void isDegradedWhileCaIsNotYetValid() {
        voters(1);
        NodeStatus local = status(1, 1, 1_000, ENDS);
        answers.put(1L, MemberResponse.of(local));
        Instant begin = NOW.plus(Duration.ofDays(2));

        assertThat(ClusterSummary.of(
                                local,
                                known,
                                answers,
                                new ClusterSummary.Validity(begin, begin.plusSeconds(1)),
                                BackupStatus.NONE,
                                NOW)
                        .degraded())
                .startsWith("clients cannot connect until " + begin + ", in 2 d")
                .endsWith("node-agent certs rotate-ca");
    }

    @Test
    void warnsOfCaThatExpiresSoon() {
        voters(1);
        NodeStatus local = status(1, 1, 1_000, ENDS);
        answers.put(1L, MemberResponse.of(local));

        assertThat(ClusterSummary.of(local, known, answers, ending(59), BackupStatus.NONE, NOW)
                        .warnings())
                .extracting(ClusterStatus.Warning::code)
                .containsExactly("W-AUTHORITY");
        assertThat(ClusterSummary.of(local, known, answers, ending(61), BackupStatus.NONE, NOW)
                        .warnings())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CORRUPT rebuilding", "CORRUPT", "CORRUPT until disarmed"})
    void corruptVoterDoesNotCountForHighAvailability(String alarm) {
        voters(3);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        answers.put(2L, MemberResponse.of(status(2, 1, 1_000, ENDS)));
        alarms = List.of(alarm);
        answers.put(3L, MemberResponse.of(status(3, 1, 1_000, ENDS)));
        alarms = List.of();

        assertThat(summary(1, 1).ha()).isFalse();
    }

    @Test
    void voterCorruptAtStartupDoesNotCountForHighAvailability() {
        damaged = 3;
        voters(3);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));
        answers.put(2L, MemberResponse.of(status(2, 1, 1_000, ENDS)));
        answers.put(3L, MemberResponse.failed("connection refused"));
        heard(3, 10L);

        assertThat(summary(1, 1).ha()).isFalse();
    }

    @Test
    void warnsOfReachedLimitsWithTheirRemedy() {
        voters(1);
        limits = List.of("watches", "of_a_later_release");
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));

        assertThat(summary(1, 1).warnings())
                .singleElement()
                .asString()
                .contains("W-LIMIT", "n1 reached the limit of watches", "NODE_AGENT_HEAP");
    }

    @Test
    void warnsOfKeyIndexNearLimitAndSuggestsHeapSize() {
        voters(1);
        index = new IndexMemory(15 << 20, 64 << 20);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));

        assertThat(summary(1, 1).warnings())
                .singleElement()
                .satisfies(warning -> assertThat(warning.text()).contains("key index of n1", "NODE_AGENT_HEAP=128m"));
    }

    /** Returns the summary of three voters led by n1, of which {@code id} reports one impairment. */
    private ClusterStatus summaryWith(long id, Impairment.Kind kind, long peerId) {
        voters(3);
        for (long each = 1; each <= 3; each++) {
            impairments = each == id
                    ? List.of(
                            NodeStatus.Impaired.of(new Impairment(kind, peerId, Duration.ofSeconds(9), "the details")))
                    : null;
            answers.put(each, MemberResponse.of(status(each, 1, 1_000, ENDS)));
        }
        return summary(1, 1);
    }

    @Test
    void stalledDiskIsNamedAndCostsTheFaultTolerance() {
        ClusterStatus status = summaryWith(3, Impairment.Kind.DISK_STALLED, 0);

        assertThat(status.degraded()).isEqualTo("n3: the details");
        assertThat(status.members().get(2).isHealthy()).isFalse();
        assertThat(status.ha()).isFalse();
    }

    @Test
    void blockedPortIsNamedButKeepsTheFaultTolerance() {
        ClusterStatus status = summaryWith(2, Impairment.Kind.PORT_BLOCKED, 1);

        assertThat(status.degraded()).isEqualTo("n2: the details");
        assertThat(status.ha()).isTrue();
    }

    @Test
    void cutLinkBetweenFollowersMeansThatTheLeaderMustNotFail() {
        ClusterStatus status = summaryWith(2, Impairment.Kind.PEER_UNREACHABLE, 3);

        assertThat(status.degraded()).isEqualTo("n2: the details");
        assertThat(status.ha()).isFalse();
    }
}
