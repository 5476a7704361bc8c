package io.quorlite.agent.join;

import java.time.Duration;

/** Formats durations for messages, such as "3 min". */
final class ApproximateDuration {
    private ApproximateDuration() {}

    static String text(Duration span) {
        if (span.toDays() > 1) {
            return span.toDays() + " d";
        }
        if (span.toHours() > 1) {
            return span.toHours() + " h";
        }
        if (span.toMinutes() > 0) {
            return span.toMinutes() + " min";
        }
        return span.toSeconds() + " s";
    }
}
