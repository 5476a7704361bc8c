package io.quorlite.node.internal.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.status.ClusterSummary.MemberResponse;
import io.quorlite.node.internal.data.backup.BackupStatus;
import io.quorlite.node.internal.data.backup.continuous.ContinuousStatus;
import io.quorlite.node.internal.data.backup.continuous.ContinuousStatus.Drill;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BackupWarningsTest extends SummaryInputs {
    /**
     * A failure is reported with its cause. Without a failure, the warning appears only after two backups have been
     * missed.
     */
    @Test
    void warnsOfFailedOrOverdueBackups() {
        voters(1);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));

        assertThat(backupWarnings(3_600, null)).isEmpty();
        assertThat(backupWarnings(90_000, null)).singleElement().satisfies(warning -> {
            assertThat(warning.code()).isEqualTo("W-BACKUP-OLD");
            assertThat(warning.text()).contains("The latest backup is 25 h old.", "node-agent backup schedule");
        });
        assertThat(backupWarnings(3_600, "on n2: the disk is full"))
                .singleElement()
                .satisfies(warning -> {
                    assertThat(warning.code()).isEqualTo("W-BACKUP-FAILED");
                    assertThat(warning.text()).contains("on n2: the disk is full. The latest backup is 1 h old.");
                });
    }

    @Test
    void warnsOfFailingLaggingOrAbandonedContinuousBackup() {
        voters(1);
        NodeStatus local = status(1, 1, 1_000, ENDS);
        answers.put(1L, MemberResponse.of(local));
        ClusterStatus cluster = ClusterSummary.of(local, known, answers, NOW);
        long revision = cluster.revision();

        assertThat(continuousWarnings(cluster, "n1", revision - 1, 14, null)).isEmpty();
        assertThat(continuousWarnings(cluster, "n1", revision - 1, 40, null))
                .containsExactly(
                        "W-CONTINUOUS-BEHIND the continuous backup lags by 40 s. Check the connection from n1 to /backups");
        assertThat(continuousWarnings(cluster, "n1", revision - 1, 40, "the disk is full"))
                .containsExactly("W-CONTINUOUS-FAILED the continuous backup failed on n1: the disk is full.");
        assertThat(continuousWarnings(cluster, "removed", revision, 0, null)).isEmpty();
        assertThat(continuousWarnings(cluster, "removed", revision - 1, 0, null))
                .singleElement()
                .asString()
                .startsWith("W-CONTINUOUS-BEHIND no node has taken over");
    }

    @Test
    void doesNotBlameTheTargetWhileTheClusterHasNoLeader() {
        voters(3);
        answers.put(1L, MemberResponse.of(status(1, 0, 1_000, ENDS)));
        answers.put(2L, MemberResponse.failed("timeout"));
        answers.put(3L, MemberResponse.failed("timeout"));
        ClusterStatus cluster = ClusterSummary.of(status(1, 0, 1_000, ENDS), known, answers, NOW);

        assertThat(continuousWarnings(cluster, "n3", cluster.revision(), 0, null))
                .isEmpty();
        assertThat(continuousWarnings(cluster, "n3", cluster.revision() - 1, 40, null))
                .singleElement()
                .asString()
                .endsWith("when the cluster has a leader again");
    }

    @Test
    void warnsOfFailedOrOverdueRestoreDrill() {
        voters(1);
        NodeStatus local = status(1, 1, 1_000, ENDS);
        answers.put(1L, MemberResponse.of(local));

        ClusterStatus cluster = ClusterSummary.of(local, known, answers, NOW);
        String recent = NOW.minusSeconds(7_000).toString();
        String old = NOW.minusSeconds(7_300).toString();

        assertThat(drillWarnings(cluster, old, new Drill(3_600, recent, 1, "n1", null)))
                .isEmpty();
        assertThat(drillWarnings(cluster, recent, new Drill(3_600, null, 0, "", null)))
                .isEmpty();
        assertThat(drillWarnings(cluster, old, new Drill(0, old, 1, "n1", null)))
                .isEmpty();
        for (String proven : Arrays.asList(old, null)) {
            assertThat(drillWarnings(cluster, old, new Drill(3_600, proven, 1, "n1", null)))
                    .singleElement()
                    .asString()
                    .startsWith("no restore drill has succeeded for two intervals");
        }
        assertThat(drillWarnings(cluster, old, new Drill(0, recent, 1, "n2", "a segment is missing")))
                .singleElement()
                .asString()
                .startsWith("the restore drill failed on n2: a segment is missing.");
    }

    private static List<String> drillWarnings(ClusterStatus cluster, String earliest, Drill drill) {
        ContinuousStatus backup = new ContinuousStatus(
                "/backups", "n1", earliest, earliest, cluster.revision(), 0, null, 1, Map.of(), List.of(), drill, null);
        return BackupWarnings.withContinuous(cluster, backup, NOW).warnings().stream()
                .filter(warning -> warning.code().equals("W-CONTINUOUS-DRILL"))
                .map(ClusterStatus.Warning::text)
                .toList();
    }

    private static List<String> continuousWarnings(
            ClusterStatus cluster, String node, long revision, long pendingSeconds, @Nullable String failure) {
        return BackupWarnings.withContinuous(
                        cluster,
                        new ContinuousStatus(
                                "/backups",
                                node,
                                null,
                                null,
                                revision,
                                pendingSeconds,
                                failure,
                                1,
                                Map.of(),
                                List.of(),
                                null,
                                null),
                        Instant.EPOCH)
                .warnings()
                .stream()
                .map(warning -> warning.code() + " " + warning.text())
                .toList();
    }

    @Test
    void scheduleIsOffOnlyIfEveryMemberSaysSo() {
        voters(1);
        answers.put(1L, MemberResponse.of(status(1, 1, 1_000, ENDS)));

        assertThat(backupWarnings(90_000, "on n2: the disk is full", false, false))
                .isEmpty();
        assertThat(backupWarnings(90_000, null, false, false)).isEmpty();
        assertThat(backupWarnings(90_000, null, false, true)).hasSize(1);
        assertThat(backupWarnings(90_000, null, false, null))
                .as("with a member that is down")
                .hasSize(1);
    }

    private List<ClusterStatus.Warning> backupWarnings(long ageSeconds, @Nullable String failure) {
        return backupWarnings(ageSeconds, failure, true, true);
    }

    private List<ClusterStatus.Warning> backupWarnings(
            long ageSeconds, @Nullable String failure, Boolean onN1, @Nullable Boolean onN2) {
        BackupStatus backup = new BackupStatus(
                        NOW.minusSeconds(ageSeconds).toString(),
                        ageSeconds,
                        "n1",
                        "/backups/1.db",
                        1L,
                        1L,
                        43_200L,
                        null,
                        false,
                        failure,
                        null,
                        null)
                .withSchedule(Arrays.asList(onN1, onN2));
        return ClusterSummary.of(status(1, 1, 1_000, ENDS), known, answers, ClusterSummary.Validity.ALWAYS, backup, NOW)
                .warnings();
    }
}
