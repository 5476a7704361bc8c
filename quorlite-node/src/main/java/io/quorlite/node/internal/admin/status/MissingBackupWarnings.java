package io.quorlite.node.internal.admin.status;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.ClusterSchedule;
import io.quorlite.node.internal.data.backup.continuous.BootstrapChoice;
import io.quorlite.node.internal.data.backup.continuous.RecoveryTime;
import io.quorlite.node.internal.data.backup.continuous.UploadState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The status warnings about a backup that an operator may expect, but that does not exist. Does no I/O. */
public final class MissingBackupWarnings {
    /** A new cluster also finds no backup, so that warning has to end without an operator. */
    private static final Duration FOUNDING_SHOWN = Duration.ofDays(1);

    private MissingBackupWarnings() {}

    /**
     * Returns the warnings.
     *
     * @param databases the names of the SQL databases
     * @param settings this node's settings of the scheduled backups
     */
    public static List<Warning> of(
            SystemRecords records, Collection<String> databases, BackupSettings settings, Instant now) {
        List<Warning> warnings = new ArrayList<>();
        UploadState state = UploadState.of(records.get(UploadState.RECORD));
        String target = state == null ? null : state.knownLocation();
        if (state != null
                && target != null
                && state.foundedMillis() != 0
                && now.isBefore(Instant.ofEpochMilli(state.foundedMillis()).plus(FOUNDING_SHOWN))) {
            warnings.add(new Warning(
                    "W-STARTED-EMPTY",
                    "this cluster started empty at " + RecoveryTime.format(state.foundedMillis())
                            + ", because it found no backup in " + target + ". " + BootstrapChoice.absenceAdvice(target)
                            + " This warning ends after a day."));
        }
        // a stored schedule, even one that is off, is the operator's decision about these backups
        if (!databases.isEmpty()
                && settings.onRequest()
                && records.get(ClusterSchedule.RECORD).isEmpty()
                && (state == null || state.uploader() == null)) {
            warnings.add(new Warning(
                    "W-SQL-NO-BACKUP",
                    Advice.of(
                            "the SQL databases have no automatic backup, and 'etcdctl snapshot save' omits them."
                                    + " To schedule backups: ",
                            Step.of("backup schedule", "on"),
                            "\n" + "If you create backups yourself, end this warning: ",
                            Step.of("backup schedule", "off"))));
        }
        return warnings;
    }
}
