package io.quorlite.jdbc.session;

/**
 * The settings with which a transaction begins.
 *
 * @param immediate whether to acquire the write lock at the start instead of at the first write; the transaction then
 *     waits for other writers, which avoids most conflicts; a leader change or ten idle seconds can still cause one
 * @param readOnly whether writes fail with {@link Condition#READ_ONLY}
 * @param reads the consistency level of the reads before the first write
 * @param foreignKeys whether foreign keys are enforced; if not, the transaction is not batched with others, which rely
 *     on them
 */
public record Transaction(boolean immediate, boolean readOnly, ReadLevel reads, boolean foreignKeys) {
    /** The default settings, equivalent to a plain {@code BEGIN} in SQLite. */
    public static final Transaction DEFERRED = new Transaction(false, false, ReadLevel.LINEARIZABLE, true);

    public Transaction(boolean immediate, boolean readOnly, ReadLevel reads) {
        this(immediate, readOnly, reads, true);
    }

    public Transaction immediate(boolean changed) {
        return new Transaction(changed, readOnly, reads, foreignKeys);
    }

    public Transaction readOnly(boolean changed) {
        return new Transaction(immediate, changed, reads, foreignKeys);
    }

    public Transaction reads(ReadLevel changed) {
        return new Transaction(immediate, readOnly, changed, foreignKeys);
    }

    /**
     * Returns the settings to use after a session has moved to another member. Session reads become linearizable, so
     * that they still see everything the session wrote or read.
     */
    public Transaction elsewhere() {
        return reads == ReadLevel.SESSION ? reads(ReadLevel.LINEARIZABLE) : this;
    }

    public Transaction foreignKeys(boolean changed) {
        return new Transaction(immediate, readOnly, reads, changed);
    }

    /** The consistency level of reads. */
    public enum ReadLevel {
        /** A read sees every write that any member acknowledged before the read began. */
        LINEARIZABLE,
        /** A read sees everything that this session has written or read, but may miss other sessions' latest writes. */
        SESSION,
        /** A read may miss any write that the serving member has not applied yet. */
        STALE
    }
}
