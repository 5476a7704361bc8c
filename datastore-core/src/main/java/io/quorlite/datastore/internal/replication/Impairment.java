package io.quorlite.datastore.internal.replication;

import java.time.Duration;

/**
 * A partial failure that a running member currently observes in its own disk, its apply thread or its link to another
 * member.
 *
 * @param peerId the member at the other end of the link, or 0 if the impairment does not concern a link
 * @param age how long the impairment has lasted
 * @param description a sentence for operators
 */
public record Impairment(Kind kind, long peerId, Duration age, String description) {
    /** The kinds of partial failure. Later releases may add more. */
    public enum Kind {
        /** A write or sync of the Raft log or the vote file has not returned, or has been queued too long. */
        DISK_STALLED,
        /** Applying a batch of committed entries has not finished. */
        APPLY_STALLED,
        /**
         * A leader is known, but the entries in this member's log are not committed, or this member does not learn that
         * they are.
         */
        COMMIT_STALLED,
        /** This member cannot connect to the peer's port, and uses the connection that the peer has opened. */
        PORT_BLOCKED,
        /** This member has no connection with the peer in either direction. The peer may be down. */
        PEER_UNREACHABLE,
        /**
         * The handshake with the peer is rejected. Either the two have recorded different IDs for some member's Raft
         * directory, as after the loss of a volume, or one of them runs at an address that the cluster has not
         * confirmed.
         */
        HISTORY_CONFLICT,
        /** A Raft thread has been blocked for a minute, although the disk responds. The member needs a restart. */
        STUCK;

        /** Returns whether an impairment of this kind keeps the member from completing writes. */
        public boolean isStall() {
            return this == DISK_STALLED || this == APPLY_STALLED || this == COMMIT_STALLED || this == STUCK;
        }
    }
}
