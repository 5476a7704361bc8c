package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.HistoryRetention;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import java.time.Duration;

/** Reads the settings of automatic compaction. Stateless. */
final class RetentionSettings {

    private static final Duration TIME_MAX = Duration.ofDays(366);

    private RetentionSettings() {}

    /**
     * Reads the retention from a configuration.
     *
     * @throws AgentException if a setting is invalid
     */
    static HistoryRetention of(Configuration config) {
        return config.choice(SettingKey.COMPACTION_MODE, "periodic", "revision").equals("periodic")
                ? new HistoryRetention(time(config), 0)
                : new HistoryRetention(Duration.ZERO, config.number(SettingKey.COMPACTION_RETENTION, 0));
    }

    private static Duration time(Configuration config) {
        String text = config.text(SettingKey.COMPACTION_RETENTION);
        // a bare number means hours, as in etcd
        Duration time = DurationText.parse(config.where(SettingKey.COMPACTION_RETENTION), text, "h");
        if (!time.isZero() && (time.toSeconds() < 1 || time.compareTo(TIME_MAX) > 0)) {
            throw config.invalid(
                    SettingKey.COMPACTION_RETENTION, "must be 1s to 366d, or 0 for no compaction, not " + text);
        }
        return time;
    }
}
