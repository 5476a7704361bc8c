package io.quorlite.internal.mvcc;

/**
 * The MVCC revision of one change to a key, as in etcd. The main revision numbers the transaction, and the sub revision
 * numbers the change within it, starting at 0.
 *
 * <p>The packed form, {@code main << 20 | sub}, sorts in revision order and is the row id in the history table. A
 * transaction with more than {@link #SUB_LIMIT} changes continues in the next main revision. That happens only if a
 * deleted range gained keys after the request's size was checked, if a lease with that many keys is revoked, or in logs
 * written by earlier builds.
 */
public record Revision(long main, int sub) implements Comparable<Revision> {
    private static final int SUB_BITS = 20;

    /** The maximum number of changes in one main revision. */
    public static final int SUB_LIMIT = 1 << SUB_BITS;

    /** The largest main revision that can be packed: 8.7e12, which lasts 27 years at 10,000 transactions per second. */
    public static final long MAIN_MAX = Long.MAX_VALUE >>> SUB_BITS;

    public Revision {
        if (main < 0 || main > MAIN_MAX || sub < 0 || sub >= SUB_LIMIT) {
            throw new IllegalArgumentException("revision out of range: main=" + main + " sub=" + sub);
        }
    }

    public static long pack(long main, int sub) {
        return main << SUB_BITS | sub;
    }

    /** Returns the revision with the main revision {@code main} and sub revision 0, packed into one number. */
    public static long firstOf(long main) {
        return main << SUB_BITS;
    }

    /** Returns the main revision {@code main} with the highest possible sub revision, packed into one number. */
    public static long lastOf(long main) {
        return main << SUB_BITS | (SUB_LIMIT - 1);
    }

    public static long mainOf(long packed) {
        return packed >>> SUB_BITS;
    }

    public static int subOf(long packed) {
        return (int) (packed & (SUB_LIMIT - 1));
    }

    public static Revision unpack(long packed) {
        return new Revision(mainOf(packed), subOf(packed));
    }

    public long packed() {
        return pack(main, sub);
    }

    @Override
    public int compareTo(Revision other) {
        return Long.compare(packed(), other.packed());
    }
}
