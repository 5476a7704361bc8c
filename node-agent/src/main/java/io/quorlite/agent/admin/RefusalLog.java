package io.quorlite.agent.admin;

import java.util.function.Consumer;

/**
 * A rate-limited log of rejected admin requests. It writes a few truncated lines per minute and only counts the rest.
 * Thread-safe.
 */
final class RefusalLog {
    static final int LINES_A_MINUTE = 10;
    private static final int REQUEST_LENGTH_MAX = 100;

    private final Consumer<String> log;
    private int lines; // both counters are per minute
    private long untold;

    RefusalLog(Consumer<String> log) {
        this.log = log;
    }

    synchronized void refused(String request, String from, String problem) {
        if (lines == LINES_A_MINUTE) {
            untold++;
            return;
        }
        lines++;
        String brief =
                request.length() <= REQUEST_LENGTH_MAX ? request : request.substring(0, REQUEST_LENGTH_MAX) + "…";
        log.accept("admin request " + brief + " from " + from + " rejected: " + problem);
    }

    /** Logs the number of suppressed lines and resets the counters. Must be called once a minute. */
    synchronized void minuteIsOver() {
        if (untold > 0) {
            log.accept(untold + " more admin requests were rejected in the last minute");
        }
        lines = 0;
        untold = 0;
    }
}
