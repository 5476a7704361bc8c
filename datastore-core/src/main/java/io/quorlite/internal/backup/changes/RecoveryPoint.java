package io.quorlite.internal.backup.changes;

/**
 * The point at which a replay of changes stops. At most one of the limits is set; the other is {@code Long.MAX_VALUE}.
 *
 * @param millis the replay omits the first entry that was applied after this time, and all later entries
 * @param revision the replay ends with the command that created this revision
 */
public record RecoveryPoint(long millis, long revision) {
    /** The end of the changes. */
    public static final RecoveryPoint LATEST = new RecoveryPoint(Long.MAX_VALUE, Long.MAX_VALUE);

    public static RecoveryPoint atTime(long millis) {
        return new RecoveryPoint(millis, Long.MAX_VALUE);
    }

    public static RecoveryPoint atRevision(long revision) {
        return new RecoveryPoint(Long.MAX_VALUE, revision);
    }

    public boolean isRevision() {
        return revision != Long.MAX_VALUE;
    }
}
