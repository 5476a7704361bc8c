package io.quorlite.agent.admin.server;

import java.util.function.Consumer;

/**
 * A rate-limited log of rejected admin requests. It writes a few truncated lines per minute and only counts the rest.
 * Thread-safe.
 */
final class AdminRejectionLog {
    static final int LINES_PER_MINUTE = 10;
    private static final int REQUEST_LENGTH_MAX = 100;

    private final Consumer<String> log;
    private int lines; // this counter and the next are reset every minute
    private long suppressed;

    AdminRejectionLog(Consumer<String> log) {
        this.log = log;
    }

    synchronized void rejected(String request, String from, String problem) {
        if (lines == LINES_PER_MINUTE) {
            suppressed++;
            return;
        }
        lines++;
        String brief =
                request.length() <= REQUEST_LENGTH_MAX ? request : request.substring(0, REQUEST_LENGTH_MAX) + "…";
        log.accept("admin request " + brief + " from " + from + " rejected: " + problem);
    }

    /** Logs the number of suppressed lines and resets the counters. Must be called once a minute. */
    synchronized void endMinute() {
        if (suppressed > 0) {
            log.accept(suppressed + " more admin requests were rejected in the last minute");
        }
        lines = 0;
        suppressed = 0;
    }
}
