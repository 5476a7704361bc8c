package io.quorlite.internal.backup.changes;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.raft.CommittedLog;
import java.util.OptionalLong;

/**
 * Finds the first log entry after a given index that changes clients' data, and remembers how far it has read.
 * Thread-safe.
 */
final class ChangeCursor {
    private final CommittedLog log;
    private final AppliedMarks marks;
    private long unchangedFrom; // no client data changed in (unchangedFrom, unchangedTo]
    private long unchangedTo;

    ChangeCursor(CommittedLog log, AppliedMarks marks) {
        this.log = log;
        this.marks = marks;
    }

    /**
     * Returns the index of the first applied change after {@code index}. An entry that the log no longer has counts as
     * a change.
     */
    synchronized OptionalLong firstAfter(long index) {
        if (index < unchangedFrom || index > unchangedTo) {
            unchangedFrom = index;
            unchangedTo = index;
        }
        if (unchangedTo < marks.newest().index() && log.isCompacted(unchangedTo + 1)) {
            return OptionalLong.of(unchangedTo + 1);
        }
        AppliedMark last = marks.newestAfter(unchangedTo, mark -> log.hasStored(mark.index(), mark.term()));
        while (last != null && unchangedTo < last.index()) {
            CommittedEntry entry = log.read(unchangedTo + 1);
            if (entry == null || ClientChanges.needBackup(ClientChanges.proposalsOf(entry))) {
                return OptionalLong.of(unchangedTo + 1);
            }
            unchangedTo++;
        }
        return OptionalLong.empty();
    }

    /**
     * Returns the log index up to which the latest {@code firstAfter} call found no change to clients' data. If that
     * call skipped no entry, the result is the index that the call was given.
     */
    synchronized long readIndex() {
        return unchangedTo;
    }
}
