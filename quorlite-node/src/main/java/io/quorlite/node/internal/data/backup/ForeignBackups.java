package io.quorlite.node.internal.data.backup;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.support.Loggers;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The warnings about scheduled backups that are not proven to be ancestors of the cluster's data. Does no I/O. Only
 * {@link #warning} is thread-safe.
 */
final class ForeignBackups {
    private static final Logger LOG = Loggers.getLogger(BackupScheduler.class);
    private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(30);
    private static final int NAMES_MAX = 5;

    private String surveyed = "";
    private long attemptNanos = System.nanoTime() - SURVEY_INTERVAL.toNanos();
    private List<String> unknown = List.of();
    private volatile @Nullable CharSequence warning;

    /**
     * Returns whether the caller should survey the directory now. That is necessary once for each directory, and
     * periodically while there is a warning, so that the warning ends after the operator has moved the files.
     */
    boolean isSurveyDue(String directory) {
        if ((directory.equals(surveyed) && warning == null)
                || System.nanoTime() - attemptNanos < SURVEY_INTERVAL.toNanos()) {
            return false;
        }
        attemptNanos = System.nanoTime();
        return true;
    }

    /** Updates the warning, and logs what is new. */
    void found(String directory, ScheduledFiles.Survey survey) {
        CharSequence next = survey.diverged().isEmpty() ? null : describe(directory, survey.diverged());
        if (next != null && !next.equals(warning)) {
            LOG.warn("{}", next);
        }
        if (!survey.unknown().isEmpty() && !survey.unknown().equals(unknown)) {
            LOG.warn(
                    "scheduled backups in {} are never pruned, because the cluster has no record of them: {}. Delete"
                            + " them when you no longer need them",
                    directory,
                    list(survey.unknown()));
        }
        surveyed = directory;
        unknown = survey.unknown();
        warning = next;
    }

    /** Returns the warning for {@code status}, or null. */
    @Nullable CharSequence warning() {
        return warning;
    }

    private static CharSequence describe(String directory, List<String> names) {
        String newest = directory.replaceFirst("/?$", "/") + names.get(names.size() - 1);
        return Advice.of(
                "scheduled backups in " + directory + " may have writes that this cluster lacks, because its disks were"
                        + " rolled back or a copy of it wrote them: " + list(names)
                        + ". They are kept, and this warning ends"
                        + " after you have moved them away. To preview a restore: ",
                Step.of("restore", Step.quoted(newest), "--dry-run"));
    }

    private static String list(List<String> names) {
        int older = Math.max(0, names.size() - NAMES_MAX);
        return String.join(", ", names.subList(older, names.size())) + (older == 0 ? "" : " and " + older + " more");
    }
}
