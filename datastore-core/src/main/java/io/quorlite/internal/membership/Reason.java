package io.quorlite.internal.membership;

import io.quorlite.internal.support.Futures;

/** Formats the cause of a future's failure for a log message. Pure. */
final class Reason {
    private Reason() {}

    static String of(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        String message = cause.getMessage();
        return message == null ? cause.toString() : message;
    }
}
