package io.quorlite.faults.checkers.linearizability;

import org.jspecify.annotations.Nullable;

/**
 * One call on one object. Immutable.
 *
 * @param key identifies the object
 * @param output null if the outcome is unknown: the call takes effect at some time after it began, or never
 * @param begin the position of the invocation in the order of events; all positions are distinct
 * @param end the position of the response; ignored if the outcome is unknown
 */
public record Call<I, O>(String key, I input, @Nullable O output, int begin, int end) {
    public boolean isUnknown() {
        return output == null;
    }

    @Override
    public String toString() {
        return input + " -> " + (output == null ? "?" : output);
    }
}
