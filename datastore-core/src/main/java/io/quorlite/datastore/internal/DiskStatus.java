package io.quorlite.datastore.internal;

/**
 * The free space on a member's disk. Immutable.
 *
 * @param room the free-space level
 * @param freeBytes the bytes that the member can still use
 * @param totalBytes the size of the file system
 */
public record DiskStatus(Room room, long freeBytes, long totalBytes) {
    /** The free-space level, ordered from most to least free space. */
    public enum Room {
        /** The disk has enough free space. */
        ENOUGH,
        /** Free space is low. All writes are accepted, but an operator should act. */
        SCARCE,
        /**
         * The disk is nearly full: only requests that free space and changes to cluster metadata are accepted. The
         * member leaves this level automatically when space is free again.
         */
        FULL,
        /**
         * The disk is full, even though the member has released its reserve file (disk space set aside for this case).
         * All writes are rejected; reads are served.
         */
        NONE
    }

    /** Returns whether writes that grow the data are rejected. */
    public boolean isFull() {
        return room.compareTo(Room.FULL) >= 0;
    }
}
