package io.quorlite.faults.history;

/**
 * The parameters of a watch. Immutable.
 *
 * @param startRevision the first revision to deliver, or 0 to start after the watch's creation
 * @param fragment whether a revision's events may be split over several messages; every such message except the last
 *     has etcd's {@code fragment} flag set
 */
public record WatchSpec(
        RecordedRange range, long startRevision, boolean prevKv, boolean noPut, boolean noDelete, boolean fragment) {
    /** A watch on all keys from revision 1, with previous values. */
    public static final WatchSpec EVERYTHING = new WatchSpec(RecordedRange.ALL, 1, true, false, false, false);

    public boolean wants(RecordedEvent event) {
        return range.contains(event.key()) && !(event.isDelete() ? noDelete : noPut);
    }

    /** Returns whether the watch covers all keys and has no filters. */
    public boolean isEverything() {
        return range.isAll() && !noPut && !noDelete;
    }
}
