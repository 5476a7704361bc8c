package io.quorlite.internal.backup.changes;

/**
 * A record of when a member applied a log entry, and of the member's state after that entry. Continuous backups use
 * these records to give log entries a time.
 *
 * @param stateHash the cumulative hash of all changes up to that entry
 * @param millis the member's wall clock at that moment, so no entry up to {@code index} was committed later
 * @param earliestMillis the time at which the member applied the first entry after the previous mark; 0 if unknown
 * @param clockOffset the wall clock minus the member's steady clock, which changes only if the wall clock is set
 */
record AppliedMark(
        long index, long term, long revision, long stateHash, long millis, long earliestMillis, long clockOffset) {
    /**
     * Returns a copy of this mark that also covers the log entries of {@code previous}, and so has the earlier of the
     * two {@code earliestMillis} values.
     */
    AppliedMark absorbing(AppliedMark previous) {
        return new AppliedMark(
                index,
                term,
                revision,
                stateHash,
                millis,
                Math.min(earliestMillis, previous.earliestMillis),
                clockOffset);
    }
}
