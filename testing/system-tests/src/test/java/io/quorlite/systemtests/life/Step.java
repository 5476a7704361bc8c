package io.quorlite.systemtests.life;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** A fault or an operation in a cluster's life. */
enum Step {
    POWER_CUT,
    FILES_LOST,
    DATA_LOST,
    VOLUME_LOST,
    QUORUM_LOST,
    SITE_LOST,
    SITE_AND_SEGMENT_LOST,
    CORRUPTION,
    LEFTOVER_INIT,
    OLD_IMAGE,
    MEMBERS_ROLLED_BACK,
    CLONE,
    COPY_AT_SAME_ADDRESS,
    COPY_AT_OTHER_ADDRESS,
    STAGING_COPY,
    TRIAL_RESTORE,
    RESTORE_TO_REVISION,
    RESTORE_OF_FILE,
    FILE_ON_FRESH_HOST,
    RESTORE_ON_TWO_HOSTS,
    FORCE_SINGLE_ON_TWO_HOSTS,
    LOSSY_SALVAGE,
    RETENTION_PASSES,
    BACKUP_FILE,
    BACKUP_PRUNE,
    TARGET_VANISHES,
    FOUNDER_WITHOUT_TARGET;

    /** Returns the steps that can happen at a site, each as often as its weight says. */
    static List<Step> choicesAt(Site site) {
        return Stream.of(values())
                .flatMap(step -> Collections.nCopies(step.weightAt(site), step).stream())
                .toList();
    }

    /** Favours the steps that need peers or scheduled backups, because only a minority of the sites have those. */
    private int weightAt(Site site) {
        boolean peers = site.hosts.size() > 1;
        boolean replicas = site.first().replica;
        return switch (this) {
            case POWER_CUT, OLD_IMAGE, CLONE, STAGING_COPY, BACKUP_FILE -> 1;
            case FILES_LOST,
                    CORRUPTION,
                    SITE_LOST,
                    SITE_AND_SEGMENT_LOST,
                    TRIAL_RESTORE,
                    RESTORE_TO_REVISION,
                    RESTORE_OF_FILE,
                    RESTORE_ON_TWO_HOSTS,
                    LOSSY_SALVAGE,
                    RETENTION_PASSES,
                    TARGET_VANISHES -> site.continuous ? 1 : 0;
            case DATA_LOST, VOLUME_LOST, QUORUM_LOST, LEFTOVER_INIT -> site.continuous || peers ? 1 : 0;
            case MEMBERS_ROLLED_BACK -> peers ? 8 : 0;
            case COPY_AT_SAME_ADDRESS -> peers ? 2 : 1;
            case COPY_AT_OTHER_ADDRESS -> peers ? 4 : 1;
            case FILE_ON_FRESH_HOST -> replicas ? 0 : 1;
            case FORCE_SINGLE_ON_TWO_HOSTS -> peers && !replicas ? 1 : 0;
            case FOUNDER_WITHOUT_TARGET -> site.continuous && replicas ? 1 : 0;
            case BACKUP_PRUNE -> site.scheduled ? 3 : 0;
        };
    }

    /** Returns the alarms that the product may raise from this step on. */
    List<Alarm> alarms() {
        return switch (this) {
            case OLD_IMAGE, MEMBERS_ROLLED_BACK, CLONE, COPY_AT_SAME_ADDRESS, COPY_AT_OTHER_ADDRESS ->
                List.of(Alarm.COPY_OR_ROLLBACK, Alarm.FORK);
            case FILES_LOST,
                    QUORUM_LOST,
                    CORRUPTION,
                    LOSSY_SALVAGE,
                    TRIAL_RESTORE,
                    RESTORE_OF_FILE,
                    FORCE_SINGLE_ON_TWO_HOSTS -> List.of(Alarm.FORK);
            case TARGET_VANISHES -> List.of(Alarm.LOST_BACKUP);
            case FOUNDER_WITHOUT_TARGET -> List.of(Alarm.LOST_BACKUP, Alarm.FORK);
            default -> List.of();
        };
    }

    /** Returns whether the site must recover from this step without an operator, and without a fork. */
    boolean isOrdinaryAt(Site site) {
        return switch (this) {
            case POWER_CUT, STAGING_COPY, BACKUP_FILE, BACKUP_PRUNE, TARGET_VANISHES -> true;
            case SITE_LOST, VOLUME_LOST -> site.first().replica;
            case COPY_AT_SAME_ADDRESS, COPY_AT_OTHER_ADDRESS -> site.hosts.size() > 1;
            default -> false;
        };
    }
}
