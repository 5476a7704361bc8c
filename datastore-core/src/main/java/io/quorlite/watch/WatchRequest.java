package io.quorlite.watch;

import io.quorlite.mvcc.KeyRange;

/**
 * A request to create a watch.
 *
 * @param startRevision the first main revision to deliver; 0 means the next revision. A watch with a future revision
 *     receives nothing until the store reaches it.
 * @param id the watch id, or 0 to have one assigned
 * @param progressNotify whether to send periodic progress notifications while there are no events
 */
public record WatchRequest(
        KeyRange keys,
        long startRevision,
        long id,
        boolean prevKv,
        boolean noPut,
        boolean noDelete,
        boolean progressNotify) {
    public static WatchRequest of(KeyRange keys, long startRevision) {
        return new WatchRequest(keys, startRevision, 0, false, false, false, false);
    }
}
