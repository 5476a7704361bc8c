package io.quorlite.internal.sql.common;

/**
 * The latest run of commit groups that held only one session's transactions: those after {@code after}, up to
 * {@code last}.
 *
 * <p>{@code PRAGMA data_version} must change with the commits of other sessions, but not with a session's own. It
 * therefore counts the groups up to the last one of another session. That number rises with every such group, even if
 * the session has moved to another member and lost this record.
 */
public record OwnCommits(long after, long last) {
    public static final OwnCommits NONE = new OwnCommits(0, 0);

    public OwnCommits with(long sequence) {
        return new OwnCommits(sequence == last + 1 ? after : sequence - 1, sequence);
    }

    /** Returns the session's {@code data_version} in a database that has applied {@code sequence} commit groups. */
    public long dataVersion(long sequence) {
        return 1 + (sequence == last ? after : sequence);
    }
}
