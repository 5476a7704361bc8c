package io.quorlite.agent.node;

import io.quorlite.agent.config.Configuration;
import io.quorlite.agent.config.Durations;
import io.quorlite.agent.config.Key;
import io.quorlite.agent.refusal.Refusal;
import java.time.Duration;
import java.util.List;

/**
 * How much history is kept where the leader compacts by itself: so much time, or so many revisions. Where both are nothing
 * it does not compact.
 */
record HistoryRetention(Duration time, long revisions) {
    static final HistoryRetention ALL = new HistoryRetention(Duration.ZERO, 0);

    /** The settings that it is made of. */
    static final List<Key> KEYS = List.of(Key.COMPACTION_MODE, Key.COMPACTION_RETENTION);

    private static final Duration TIME_MAX = Duration.ofDays(366);

    /** @throws Refusal where a setting is none */
    static HistoryRetention of(Configuration config) {
        return config.choice(Key.COMPACTION_MODE, "periodic", "revision").equals("periodic")
                ? new HistoryRetention(time(config), 0)
                : new HistoryRetention(Duration.ZERO, config.number(Key.COMPACTION_RETENTION, 0));
    }

    private static Duration time(Configuration config) {
        String text = config.text(Key.COMPACTION_RETENTION);
        Duration time = Durations.parse(config.where(Key.COMPACTION_RETENTION), text, "h"); // as etcd has it
        if (!time.isZero() && (time.toSeconds() < 1 || time.compareTo(TIME_MAX) > 0)) {
            throw config.wrong(Key.COMPACTION_RETENTION, "1s to 366d, or 0 for no compaction, not " + text);
        }
        return time;
    }
}
