package io.quorlite.faults.history;

import org.jspecify.annotations.Nullable;

/**
 * A watch event: one change of one key. Immutable.
 *
 * @param kv the new version; for a delete, only the key and modRevision are set
 * @param prevKv the previous version, or null if there was none or it was not requested
 */
public record RecordedEvent(
        Type type, RecordedKeyValue kv, @Nullable RecordedKeyValue prevKv) {
    /** The kind of change to the key. */
    public enum Type {
        PUT,
        DELETE
    }

    /** Creates a delete event at {@code revision}. */
    public static RecordedEvent delete(String key, long revision, @Nullable RecordedKeyValue prevKv) {
        return new RecordedEvent(Type.DELETE, new RecordedKeyValue(key, "", 0, revision, 0, 0), prevKv);
    }

    /** Creates a put event. */
    public static RecordedEvent put(RecordedKeyValue kv, @Nullable RecordedKeyValue prevKv) {
        return new RecordedEvent(Type.PUT, kv, prevKv);
    }

    public boolean isDelete() {
        return type == Type.DELETE;
    }

    public String key() {
        return kv.key();
    }

    public long revision() {
        return kv.modRevision();
    }

    /** Returns this event without its previous version. */
    public RecordedEvent withoutPrevKv() {
        return new RecordedEvent(type, kv, null);
    }

    @Override
    public String toString() {
        return (isDelete() ? "delete " + key() + "@" + revision() : "put " + kv)
                + (prevKv == null ? "" : " (was " + prevKv + ")");
    }
}
