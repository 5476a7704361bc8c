package io.quorlite.internal.backup.changes;

/**
 * The point at which a replay of changes stops. A limit that is not set is {@code Long.MAX_VALUE}.
 *
 * @param millis the replay omits the first change from {@code firstIndex} on that was committed after this time, and
 *     all later entries
 * @param revision the replay ends with the command that created this revision
 * @param firstIndex the first log entry whose time counts; earlier entries have the time of another clock, and are
 *     always applied
 * @param lastIndex the replay omits the first change after this log entry, and all later entries
 */
public record RecoveryPoint(long millis, long revision, long firstIndex, long lastIndex) {
    /** The recovery point without a limit: the replay applies all changes. */
    public static final RecoveryPoint LATEST = atTime(Long.MAX_VALUE);

    public static RecoveryPoint atTime(long millis) {
        return new RecoveryPoint(millis, Long.MAX_VALUE, 0, Long.MAX_VALUE);
    }

    public static RecoveryPoint atRevision(long revision) {
        return new RecoveryPoint(Long.MAX_VALUE, revision, 0, Long.MAX_VALUE);
    }

    /**
     * Returns a copy of this recovery point with {@code first} as its {@code firstIndex} and {@code last} as its
     * {@code lastIndex}.
     */
    public RecoveryPoint within(long first, long last) {
        return new RecoveryPoint(millis, revision, first, last);
    }

    public boolean isRevision() {
        return revision != Long.MAX_VALUE;
    }

    public boolean isTime() {
        return millis != Long.MAX_VALUE;
    }

    /** Returns whether a log entry with this index and time is after the point. */
    public boolean excludes(long index, long entryMillis) {
        return index > lastIndex || (index >= firstIndex && entryMillis > millis);
    }
}
