package io.quorlite.node.internal.observe.activity;

import java.time.Instant;
import java.util.Locale;

/**
 * A cluster event as observed by this node.
 *
 * @param number the sampling step in which the event was observed
 * @param at the time, RFC 3339
 * @param kind the machine-readable type: a {@link Kind} in lower case
 * @param text a one-sentence description for display
 */
public record Event(int number, String at, String kind, String text) {
    /** The type of an event. */
    public enum Kind {
        STARTED,
        LEADER,
        LOST,
        BACK,
        MEMBER,
        BACKUP,
        CERTIFICATE,
        TROUBLE,
        MENDED
    }

    static Event of(int number, Instant at, Kind kind, String text) {
        return new Event(number, at.toString(), kind.name().toLowerCase(Locale.ROOT), text);
    }
}
