package io.quorlite.agent.admin.status;

import io.quorlite.agent.admin.api.ClusterStatus.Warning;
import io.quorlite.agent.backup.BackupStatus;
import java.util.ArrayList;
import java.util.List;

/** Builds the status warnings for failed or overdue automatic backups. Does no I/O. */
final class BackupWarnings {
    private static final String SEE = " See: node-agent backup schedule";

    private BackupWarnings() {}

    /** Returns {@code warnings}, plus a warning if automatic backups fail or are overdue. */
    static List<Warning> withWarnings(List<Warning> warnings, BackupStatus backup) {
        List<Warning> all = new ArrayList<>(warnings);
        if (backup.failure() != null) {
            all.add(new Warning(
                    "W-BACKUP-FAILED", "automatic backup failed " + backup.failure() + ". " + newest(backup) + SEE));
        } else if (backup.isOverdue()) {
            all.add(new Warning("W-BACKUP-OLD", "the automatic backup is overdue. " + newest(backup) + SEE));
        }
        return all;
    }

    private static String newest(BackupStatus backup) {
        String age = backup.age();
        return age == null ? "No automatic backup has succeeded yet." : "The latest backup is " + age + " old.";
    }
}
