package io.quorlite.internal.support;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Operations on the failures of futures. */
public final class Futures {
    private Futures() {}

    /** Returns the cause inside any {@link CompletionException} or {@link ExecutionException} wrappers. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        boolean wrapped = failure instanceof CompletionException || failure instanceof ExecutionException;
        return wrapped && cause != null ? unwrap(cause) : failure;
    }
}
