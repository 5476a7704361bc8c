package io.quorlite.node.internal.data.backup.continuous;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A base backup or a segment, as its object name describes it.
 *
 * @param firstIndex the first log entry of a segment; 0 for a base backup, which includes all entries up to
 *     {@code lastIndex}
 * @param millis the time of the last entry
 * @param revision the revision after the last entry
 */
record ChainLink(long firstIndex, long lastIndex, long millis, long revision) {
    static final String BASES = "bases/";
    static final String SEGMENTS = "segments/";

    static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern NAME = Pattern.compile(
            "(?:" + BASES + "|" + SEGMENTS + "(\\d{18})-)(\\d{18})-(\\d{8}T\\d{6}\\.\\d{3}Z)-r(\\d{1,18})");

    /** Parses an object name, or returns null if the object is neither a base backup nor a segment. */
    static @Nullable ChainLink parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return null;
        }
        try {
            return new ChainLink(
                    parts.group(1) == null ? 0 : Long.parseLong(parts.group(1)),
                    Long.parseLong(parts.group(2)),
                    Instant.from(TIME.parse(parts.group(3))).toEpochMilli(),
                    Long.parseLong(parts.group(4)));
        } catch (DateTimeException e) {
            return null;
        }
    }

    boolean isBase() {
        return firstIndex == 0;
    }

    /** Returns the object name. Names sort in log order. */
    String name() {
        return (isBase() ? BASES : segmentPrefix(firstIndex))
                + String.format(
                        Locale.ROOT, "%018d-%s-r%d", lastIndex, TIME.format(Instant.ofEpochMilli(millis)), revision);
    }

    /**
     * Returns the {@code Envelope} context for an object that begins with the log entry {@code firstIndex}. The context
     * binds the object to that log position, so that the object fails verification at any other.
     */
    static String context(long firstIndex) {
        return firstIndex == 0 ? BASES : segmentPrefix(firstIndex);
    }

    /** Returns the start of the name of any segment that begins with the entry {@code firstIndex}. */
    static String segmentPrefix(long firstIndex) {
        return String.format(Locale.ROOT, "%s%018d-", SEGMENTS, firstIndex);
    }
}
