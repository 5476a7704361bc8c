package io.quorlite.datastore;

import java.time.Duration;

/**
 * The key history that automatic compaction retains: either a duration or a number of revisions. Older revisions can no
 * longer be read or watched.
 *
 * @param time one second to 366 days, or zero. A member counts the age of a revision from its own start at the earliest
 * @param revisions the number of revisions, which the leader checks every five minutes, or 0
 */
public record HistoryRetention(Duration time, long revisions) {
    /**
     * Turns automatic compaction off. The history then grows with every write until the application calls
     * {@link Datastore#compact}.
     */
    public static final HistoryRetention ALL = new HistoryRetention(Duration.ZERO, 0);

    public HistoryRetention {
        if (time.isZero()
                ? revisions < 0
                : revisions != 0 || time.toSeconds() < 1 || time.compareTo(Duration.ofDays(366)) > 0) {
            throw new IllegalArgumentException(
                    "a history retention must be either 1 s to 366 days or a number of revisions, not " + time + " and "
                            + revisions);
        }
    }

    /** Returns the retention of the revisions that are younger than {@code time}. */
    public static HistoryRetention of(Duration time) {
        return new HistoryRetention(time, 0);
    }

    /** Returns the retention of the newest revisions. */
    public static HistoryRetention ofRevisions(long revisions) {
        return new HistoryRetention(Duration.ZERO, revisions);
    }
}
