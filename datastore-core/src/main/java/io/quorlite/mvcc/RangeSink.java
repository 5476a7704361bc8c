package io.quorlite.mvcc;

/**
 * Receives the rows of a range read in result order and builds a {@code T} from them, so that rows can be written
 * directly into a response. Used for one read, on one thread.
 */
public interface RangeSink<T> {
    /** Receives the next row, which is valid only during the call. */
    void row(RowView row);

    /**
     * Returns whether the read should stop as if it had reached its limit. Called after each row, but not if the rows
     * have to be sorted or filtered first.
     */
    default boolean isFull() {
        return false;
    }

    /**
     * Completes the read and returns its result.
     *
     * @param revision the store's main revision at the time of the read, even if an older revision was read
     * @param count the number of keys in the range at the revision read, ignoring the limit and the revision bounds
     * @param more whether keys were left out because the limit was reached or the sink was full
     */
    T end(long revision, long count, boolean more);

    /** Called instead of {@link #end} if the read failed or restarts with another sink. */
    default void giveUp() {}
}
