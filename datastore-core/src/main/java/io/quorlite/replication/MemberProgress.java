package io.quorlite.replication;

/**
 * A member's replication progress, as seen by the leader.
 *
 * @param matchIndex the last index known to be in its log, or 0 if unknown
 * @param silentMillis the time since its last response; 0 for the leader itself, and {@code Long.MAX_VALUE} if it has
 *     not responded in this term
 * @param copying whether it is receiving a snapshot
 */
public record MemberProgress(long memberId, long matchIndex, long silentMillis, boolean copying) {
    /** Returns a one-line summary for messages and logs. */
    @Override
    public String toString() {
        return "member " + Member.hex(memberId) + ": match index " + matchIndex + ", "
                + (silentMillis == Long.MAX_VALUE
                        ? "no response in this term"
                        : "last response " + silentMillis + " ms ago")
                + (copying ? ", receiving a snapshot" : "");
    }
}
