package io.quorlite.faults.checkers.linearizability;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A model of a grow-only set. */
public final class SetModel implements Model<SortedSet<String>, SetModel.Input, SortedSet<String>> {
    /** An operation on the set. The output of an add is ignored. */
    public sealed interface Input {}

    /** An insertion of one element. */
    public record Add(String element) implements Input {}

    /** A read of all elements. */
    public record Read() implements Input {}

    @Override
    public SortedSet<String> initial() {
        return Collections.emptySortedSet();
    }

    @Override
    public @Nullable SortedSet<String> step(SortedSet<String> state, Input input, @Nullable SortedSet<String> output) {
        if (input instanceof Read) {
            return output == null || output.equals(state) ? state : null;
        } else if (input instanceof Add add) {
            SortedSet<String> next = new TreeSet<>(state);
            next.add(add.element());
            return next;
        }
        throw new AssertionError(input);
    }
}
