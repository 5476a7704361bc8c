package io.quorlite.agent.activity;

import io.quorlite.agent.config.Configuration;
import io.quorlite.agent.config.Key;
import io.quorlite.etcd.internal.usage.RequestUsage;
import java.time.Duration;
import java.util.List;

/**
 * The settings of the usage counters and the slow request log.
 *
 * @param slowThreshold zero if the log is off
 */
public record UsageSettings(boolean counting, Duration slowThreshold) {
    public static final List<Key> KEYS = List.of(Key.USAGE_COUNTERS, Key.SLOW_REQUEST_THRESHOLD);

    /**
     * Reads the settings.
     *
     * @throws io.quorlite.agent.error.AgentException if a setting is invalid
     */
    public static UsageSettings of(Configuration configuration) {
        return new UsageSettings(
                configuration.choice(Key.USAGE_COUNTERS, "on", "off").equals("on"),
                configuration.duration(Key.SLOW_REQUEST_THRESHOLD));
    }

    public void applyTo(RequestUsage usage) {
        usage.configure(counting, slowThreshold);
    }
}
