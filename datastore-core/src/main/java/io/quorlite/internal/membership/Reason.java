package io.quorlite.internal.membership;

import java.util.concurrent.CompletionException;

/** Formats the cause of a future's failure for a log message. Pure. */
final class Reason {
    private Reason() {}

    static String of(Throwable failure) {
        Throwable cause = failure.getCause();
        if (failure instanceof CompletionException && cause != null) {
            return of(cause);
        }
        String message = failure.getMessage();
        return message == null ? failure.toString() : message;
    }
}
