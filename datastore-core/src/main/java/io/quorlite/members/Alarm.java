package io.quorlite.members;

/**
 * An alarm: a condition that needs an operator's attention.
 *
 * @param memberId the member that it concerns, or 0 if it concerns no particular member
 */
public record Alarm(long memberId, Type type) {
    /** The alarm types, which are the same as etcd's. */
    public enum Type {
        /** Space is exhausted, so writes that add data are rejected. */
        NOSPACE,
        /** Members have diverged or data is corrupt, so all changes are rejected. */
        CORRUPT
    }
}
