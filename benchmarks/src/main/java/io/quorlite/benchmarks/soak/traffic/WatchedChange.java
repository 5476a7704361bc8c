package io.quorlite.benchmarks.soak.traffic;

import com.google.protobuf.ByteString;
import io.quorlite.etcd.proto.kv.Event;

/** A change to a key at a revision, as reported by a watch. Only the value's hash is stored, to save memory. */
record WatchedChange(long revision, String key, boolean deletion, int valueHash) {
    static WatchedChange of(Event event) {
        boolean deletion = event.getType() == Event.EventType.DELETE;
        return new WatchedChange(
                event.getKv().getModRevision(),
                event.getKv().getKey().toStringUtf8(),
                deletion,
                deletion ? 0 : event.getKv().getValue().hashCode());
    }

    /**
     * Creates the change that an acknowledged write must cause.
     *
     * @param value empty for a deletion
     */
    static WatchedChange acknowledged(long revision, String key, ByteString value) {
        return new WatchedChange(revision, key, value.isEmpty(), value.isEmpty() ? 0 : value.hashCode());
    }

    @Override
    public String toString() {
        return (deletion ? "the deletion of " : "a write of ") + key + " in revision " + revision;
    }
}
