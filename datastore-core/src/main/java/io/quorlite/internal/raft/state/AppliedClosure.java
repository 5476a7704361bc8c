package io.quorlite.internal.raft.state;

import io.quorlite.sofajraft.Closure;

/**
 * A closure that receives the log index at which its entry was applied. Its {@code run} method is called only on
 * failure.
 */
public interface AppliedClosure extends Closure {
    /** Called on the apply thread after this member has applied the entry at {@code index}. */
    void applied(long index);
}
