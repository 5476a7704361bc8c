package io.quorlite.faults.checkers.linearizability;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A model of a register that may be absent, with read, write and compare-and-set by value. */
public final class RegisterModel implements Model<Optional<String>, RegisterModel.Input, RegisterModel.Output> {
    /**
     * A placeholder for written values that no call reads or compares. It cannot equal a real value, because real
     * values contain only characters up to 0xFF.
     */
    private static final Optional<String> UNSEEN = Optional.of("\uffff");

    /** An operation on a register. */
    public sealed interface Input {}

    /** A read of the register. */
    public record Read() implements Input {}

    /** A write of the register. An empty value deletes it. */
    public record Write(Optional<String> value) implements Input {}

    /** A write that takes effect only if the register holds the expected value. */
    public record Cas(Optional<String> expected, Optional<String> value) implements Input {}

    /**
     * The result of an operation: the value that a read found, and whether a compare-and-set succeeded (true for other
     * operations).
     */
    public record Output(Optional<String> found, boolean done) {
        public static Output done(boolean done) {
            return new Output(Optional.empty(), done);
        }
    }

    @Override
    public Optional<String> initial() {
        return Optional.empty();
    }

    @Override
    @SuppressWarnings("NullableOptional") // the state is an Optional, and null means an illegal transition
    public @Nullable Optional<String> step(Optional<String> state, Input input, @Nullable Output output) {
        if (input instanceof Read) {
            return output == null || output.found().equals(state) ? state : null;
        } else if (input instanceof Write write) {
            return write.value();
        } else if (input instanceof Cas cas) {
            boolean matches = cas.expected().equals(state);
            if (output != null && output.done() != matches) {
                return null;
            }
            return matches ? cas.value() : state;
        }
        throw new AssertionError(input);
    }

    /**
     * Drops reads of unknown outcome. In writes of unknown outcome, replaces values that are never read or compared
     * with one placeholder.
     */
    @Override
    public List<Call<Input, Output>> simplified(List<Call<Input, Output>> calls) {
        Set<Optional<String>> observed = new HashSet<>();
        for (Call<Input, Output> call : calls) {
            Output output = call.output();
            if (call.input() instanceof Cas cas) {
                observed.add(cas.expected());
            } else if (call.input() instanceof Read && output != null) {
                observed.add(output.found());
            }
        }
        return calls.stream()
                .filter(call -> !call.isUnknown() || !(call.input() instanceof Read))
                .map(call -> call.isUnknown() ? simplified(call, observed) : call)
                .toList();
    }

    private static Call<Input, Output> simplified(Call<Input, Output> call, Set<Optional<String>> observed) {
        Input input = call.input();
        if (input instanceof Write write && !observed.contains(write.value())) {
            input = new Write(UNSEEN);
        } else if (input instanceof Cas cas && !observed.contains(cas.value())) {
            input = new Cas(cas.expected(), UNSEEN);
        }
        return new Call<>(call.key(), input, null, call.begin(), call.end());
    }
}
