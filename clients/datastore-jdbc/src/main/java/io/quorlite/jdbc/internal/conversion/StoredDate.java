package io.quorlite.jdbc.internal.conversion;

import java.time.temporal.Temporal;
import org.jspecify.annotations.Nullable;

/**
 * A stored value, parsed as far as is possible without knowing what its column means.
 *
 * @param number the value of the form {@code NUMBER}, and otherwise null
 * @param parsed an {@code Instant}, {@code LocalDateTime}, {@code LocalDate}, {@code LocalTime} or {@code OffsetTime};
 *     null for the forms {@code NUMBER} and {@code OTHER}
 */
record StoredDate(
        Form form, @Nullable Double number, @Nullable Temporal parsed) {
    static final StoredDate OTHER = new StoredDate(Form.OTHER, null, null);

    /** The syntax of a stored value, which shows what wrote the value. */
    enum Form {
        NUMBER("number"),
        OFFSET("text with an offset"),
        /** Text without an offset, as the old date class writes a {@code Timestamp}. */
        DRIVER("the date class's text"),
        /** The result of {@code LocalDateTime.toString}. */
        JAVA("text with a T"),
        /** Text with a space that the old date class does not write, such as that of {@code CURRENT_TIMESTAMP}. */
        SQLITE("SQLite's text"),
        DATE("date text"),
        /** A time without an offset, as the class {@code iso} writes a {@code java.sql.Time}. */
        DRIVER_TIME("the date class's time text"),
        TIME("time text"),
        OTHER("not a date");

        final String label;

        Form(String label) {
            this.label = label;
        }

        /** Returns whether SQLite or a {@code Calendar} argument can have put such text into UTC. */
        boolean mayBeShifted() {
            return this == DRIVER || this == DRIVER_TIME || this == SQLITE;
        }
    }

    static StoredDate text(Form form, Temporal parsed) {
        return new StoredDate(form, null, parsed);
    }
}
