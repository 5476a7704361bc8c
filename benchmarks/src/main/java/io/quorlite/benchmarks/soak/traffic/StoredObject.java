package io.quorlite.benchmarks.soak.traffic;

import com.google.protobuf.ByteString;
import io.quorlite.etcd.proto.kv.KeyValue;
import java.util.List;
import java.util.Optional;

/**
 * The expected state of an object in the store.
 *
 * @param modRevision 0 if the object does not exist
 * @param write the sequence number of the write that produced its value
 * @param doubts the sequence numbers of later writes with unknown outcomes; {@link #DELETION} for a deletion
 */
record StoredObject(String key, int bytes, long modRevision, long write, List<Long> doubts) {
    static final long DELETION = -1;

    static StoredObject absent(String key, int bytes) {
        return new StoredObject(key, bytes, 0, 0, List.of());
    }

    StoredObject written(long revision, long number) {
        return new StoredObject(key, bytes, revision, number, List.of());
    }

    /**
     * Returns the object's expected state after a write with an unknown outcome: the store may hold either the previous
     * value or the written one.
     *
     * @param number the write's sequence number
     */
    StoredObject afterUnknownOutcome(long number) {
        return new StoredObject(key, bytes, modRevision, write, List.of(number));
    }

    boolean isCertain() {
        return doubts.isEmpty();
    }

    boolean mayBeAbsent() {
        return modRevision == 0 || doubts.contains(DELETION);
    }

    /**
     * Compares {@code found}, which was read from the store, with the object's last acknowledged write and its writes
     * with unknown outcomes. Returns the state after the matching write, or empty if none matches.
     */
    Optional<StoredObject> confirmedBy(KeyValue found) {
        if (found.getModRevision() == modRevision) {
            return found.getValue().equals(value(write)) ? Optional.of(written(modRevision, write)) : Optional.empty();
        }
        return doubts.stream()
                .filter(unknownWrite ->
                        found.getModRevision() > modRevision && found.getValue().equals(value(unknownWrite)))
                .map(unknownWrite -> written(found.getModRevision(), unknownWrite))
                .findFirst();
    }

    ByteString value(long number) {
        return Values.of(key, number, bytes);
    }
}
