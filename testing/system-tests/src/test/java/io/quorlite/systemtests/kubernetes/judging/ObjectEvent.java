package io.quorlite.systemtests.kubernetes.judging;

/** A watch event for an object. */
public record ObjectEvent(Kind kind, ObjectVersion version) {
    /** The API server's event types. */
    public enum Kind {
        ADDED,
        MODIFIED,
        DELETED
    }

    @Override
    public String toString() {
        return kind + " " + version;
    }
}
