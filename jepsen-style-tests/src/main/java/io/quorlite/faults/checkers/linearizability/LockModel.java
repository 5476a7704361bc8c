package io.quorlite.faults.checkers.linearizability;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A model of an exclusive lock. The state is the current owner. */
public final class LockModel implements Model<Optional<String>, LockModel.Input, Boolean> {
    /**
     * A lock operation.
     *
     * @param acquire true to acquire the lock, false to release it
     */
    public record Input(String owner, boolean acquire) {}

    @Override
    public Optional<String> initial() {
        return Optional.empty();
    }

    /**
     * Returns the lock's owner after an acquire or release, or null if the operation cannot have had this result.
     *
     * @param done whether the operation succeeded; it may fail only if the lock is taken (acquire) or not held by the
     *     owner (release)
     */
    @Override
    @SuppressWarnings("NullableOptional") // the state is an Optional, and null means an illegal transition
    public @Nullable Optional<String> step(Optional<String> state, Input input, @Nullable Boolean done) {
        boolean possible = input.acquire() ? state.isEmpty() : state.equals(Optional.of(input.owner()));
        if (done != null && done != possible) {
            return null;
        }
        if (!possible) {
            return state;
        }
        return input.acquire() ? Optional.of(input.owner()) : Optional.empty();
    }
}
