package io.quorlite.faults.history;

import org.jspecify.annotations.Nullable;

/**
 * A watch event: one change of one key. Immutable.
 *
 * @param kv the new version; for a delete, only the key and modRevision are set
 * @param prevKv the previous version, or null if there was none or it was not requested
 */
public record KeyEvent(Type type, KeyValue kv, @Nullable KeyValue prevKv) {
    /** What happened to the key. */
    public enum Type {
        PUT,
        DELETE
    }

    /** Creates a delete event at {@code revision}. */
    public static KeyEvent delete(String key, long revision, @Nullable KeyValue prevKv) {
        return new KeyEvent(Type.DELETE, new KeyValue(key, "", 0, revision, 0, 0), prevKv);
    }

    /** Creates a put event. */
    public static KeyEvent put(KeyValue kv, @Nullable KeyValue prevKv) {
        return new KeyEvent(Type.PUT, kv, prevKv);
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
    public KeyEvent withoutPrevKv() {
        return new KeyEvent(type, kv, null);
    }

    @Override
    public String toString() {
        return (isDelete() ? "delete " + key() + "@" + revision() : "put " + kv)
                + (prevKv == null ? "" : " (was " + prevKv + ")");
    }
}
