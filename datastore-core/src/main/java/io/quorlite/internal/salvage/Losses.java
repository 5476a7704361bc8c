package io.quorlite.internal.salvage;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.util.List;
import java.util.SortedMap;

/**
 * The data that a salvage could not keep.
 *
 * @param revision the revision that the salvaged keys had reached
 * @param keys the keys that were deleted because their value is corrupt, with that value's revision
 * @param outdated the ranges of keys whose newest writes are in the log, but could not be replayed reliably
 * @param unidentified the number of lost key versions, leases and system records whose names are lost too; -1 if that
 *     number is unknown
 * @param gaps the first and last revisions of the ranges that are known to contain such key versions
 * @param laterWrites whether writes after {@code revision} may be lost, including SQL commits
 */
public record Losses(
        long revision,
        SortedMap<Bytes, Long> keys,
        List<KeyRange> outdated,
        long unidentified,
        SortedMap<Long, Long> gaps,
        boolean laterWrites,
        List<Database> databases) {
    /** An SQL database that lacks its newest commit groups. It was dropped if it has none left. */
    public record Database(String name, long keptGroups, long lostGroups, List<String> tables) {}

    public boolean isEmpty() {
        return keys.isEmpty() && outdated.isEmpty() && unidentified == 0 && !laterWrites && databases.isEmpty();
    }
}
