package io.quorlite.faults.checkers.linearizability;

import org.jspecify.annotations.Nullable;

/** A model of a string with get, put and append operations: the key-value object of Porcupine's test data. */
public final class AppendModel implements Model<String, AppendModel.Input, String> {
    /** The operations on the string. */
    public enum Kind {
        GET,
        PUT,
        APPEND
    }

    /**
     * A get, put or append on the modelled string. A get ignores {@code text} and returns the string; the output of a
     * put or append is ignored.
     */
    public record Input(Kind kind, String text) {}

    @Override
    public String initial() {
        return "";
    }

    @Override
    public @Nullable String step(String state, Input input, @Nullable String output) {
        return switch (input.kind()) {
            case GET -> output == null || output.equals(state) ? state : null;
            case PUT -> input.text();
            case APPEND -> state + input.text();
        };
    }
}
