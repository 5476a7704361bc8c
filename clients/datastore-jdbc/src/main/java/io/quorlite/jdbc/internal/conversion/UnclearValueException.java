package io.quorlite.jdbc.internal.conversion;

/**
 * A stored value that a rule cannot interpret. The message continues a sentence about the value, and says what to do.
 */
final class UnclearValueException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean invalid;

    private UnclearValueException(String message, boolean invalid) {
        super(message, null, false, false); // every row of a table may fail, so omit the stack trace
        this.invalid = invalid;
    }

    /** Reports a value that is not a date of the rule's kind. */
    static UnclearValueException invalid(String message) {
        return new UnclearValueException(message + ", or add :keep-invalid to leave such values unchanged", true);
    }

    /** Reports a date that has several readings. Such a value is never left unconverted. */
    static UnclearValueException ambiguous(String message) {
        return new UnclearValueException(message, false);
    }

    boolean isInvalid() {
        return invalid;
    }
}
