package io.quorlite.faults.checkers.linearizability;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object: its state transitions and legal outputs. Deterministic and free of side
 * effects.
 *
 * @param <S> the state, immutable and with value equality
 * @param <I> an operation
 * @param <O> the result of an operation
 */
public interface Model<S, I, O> {
    S initial();

    /**
     * Returns the state after {@code input}, or null if the object cannot return {@code output} in {@code state}.
     *
     * @param output null if the result is unknown, which is legal in every state
     */
    @Nullable S step(S state, I input, @Nullable O output);

    /**
     * Simplifies the calls on one object without changing whether they are linearizable. It may drop irrelevant calls
     * of unknown outcome, and make calls equal if their differences are unobservable.
     */
    default List<Call<I, O>> simplified(List<Call<I, O>> calls) {
        return calls;
    }
}
