package io.quorlite.node.internal.admin.status;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.admin.api.MemberState;
import io.quorlite.node.internal.data.backup.BackupStatus;
import io.quorlite.node.internal.data.backup.continuous.ContinuousStatus;
import io.quorlite.node.internal.host.config.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the status warnings for failed or overdue scheduled and continuous backups. Does no I/O. */
final class BackupWarnings {
    private static final CharSequence SEE = Advice.of(" See: ", Step.of("backup schedule"));

    private static final String CONTINUOUS_BEHIND = "W-CONTINUOUS-BEHIND";
    private static final String DRILL = "W-CONTINUOUS-DRILL";
    private static final long PENDING_SECONDS_MAX = 15;

    private BackupWarnings() {}

    /** Returns {@code warnings}, plus a warning if automatic backups fail or are overdue. */
    static List<Warning> withWarnings(List<Warning> warnings, BackupStatus backup) {
        List<Warning> all = new ArrayList<>(warnings);
        if (backup.failure() != null) {
            all.add(new Warning(
                    "W-BACKUP-FAILED",
                    Advice.of("automatic backup failed " + backup.failure() + ". " + newest(backup), SEE)));
        } else if (backup.isOverdue()) {
            all.add(new Warning("W-BACKUP-OLD", Advice.of("the automatic backup is overdue. " + newest(backup), SEE)));
        }
        return all;
    }

    /** Returns {@code status} with the state of the continuous backup, and with the warnings about that backup. */
    static ClusterStatus withContinuous(ClusterStatus status, @Nullable ContinuousStatus backup, Instant now) {
        List<Warning> warnings = new ArrayList<>();
        if (backup != null) {
            Stream.of(continuousWarning(status, backup), drillWarning(backup, now))
                    .filter(Objects::nonNull)
                    .forEach(warnings::add);
            if (backup.fork() != null) {
                warnings.add(new Warning(Warning.CONTINUOUS_FORK, Advice.stored(backup.fork())));
            }
            for (ContinuousStatus.NodeProblem one :
                    Objects.requireNonNullElse(backup.nodeProblems(), List.<ContinuousStatus.NodeProblem>of())) {
                if (!one.problem().equals(backup.failure())) {
                    warnings.add(new Warning(
                            "W-CONTINUOUS-NODE",
                            Advice.stored(
                                    one.node() + " is not ready for the continuous backup: " + one.problem() + ".")));
                }
            }
        }
        return status.withContinuousBackup(backup).withWarnings(warnings);
    }

    private static @Nullable Warning drillWarning(ContinuousStatus backup, Instant now) {
        ContinuousStatus.Drill drill = backup.drill();
        if (drill != null && drill.failure() != null) {
            return new Warning(
                    DRILL,
                    Advice.of(
                            "the restore drill failed on " + drill.node() + ": ",
                            Advice.stored(drill.failure()),
                            ". To repeat it: ",
                            Step.of("backup drill")));
        }
        String since = drill == null ? null : drill.proven() == null ? backup.earliest() : drill.proven();
        return drill != null
                        && since != null
                        && drill.everySeconds() > 0
                        && Instant.parse(since)
                                .plusSeconds(2 * drill.everySeconds())
                                .isBefore(now)
                ? new Warning(
                        DRILL,
                        Advice.of(
                                "no restore drill has succeeded for two intervals. To see why, run on a follower: ",
                                Step.of("backup drill")))
                : null;
    }

    private static @Nullable Warning continuousWarning(ClusterStatus status, ContinuousStatus backup) {
        if (backup.failure() != null) {
            return new Warning(
                    "W-CONTINUOUS-FAILED",
                    Advice.stored("the continuous backup failed on " + backup.node() + ": " + backup.failure() + "."));
        }
        if (status.hasNoLeader()) {
            return status.revision() <= backup.revision()
                    ? null
                    : new Warning(
                            CONTINUOUS_BEHIND,
                            "the continuous backup may lack the changes after revision " + backup.revision()
                                    + ". It catches up when the cluster has a leader again");
        }
        if (backup.pendingSeconds() >= PENDING_SECONDS_MAX) {
            return new Warning(
                    CONTINUOUS_BEHIND,
                    "the continuous backup lags by " + DurationText.format(Duration.ofSeconds(backup.pendingSeconds()))
                            + ". Check the connection from " + backup.node() + " to " + backup.target());
        }
        boolean uploaderRuns = status.members().stream()
                .anyMatch(member -> member.name().equals(backup.node()) && member.state() != MemberState.DOWN);
        return uploaderRuns || status.revision() <= backup.revision()
                ? null
                : new Warning(
                        CONTINUOUS_BEHIND,
                        "no node has taken over the continuous backup from " + backup.node()
                                + ". If this warning stays, check that the other nodes can reach the target");
    }

    private static String newest(BackupStatus backup) {
        String age = backup.age();
        return age == null ? "No automatic backup has succeeded yet." : "The latest backup is " + age + " old.";
    }
}
