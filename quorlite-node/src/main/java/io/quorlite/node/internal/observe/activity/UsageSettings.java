package io.quorlite.node.internal.observe.activity;

import io.quorlite.etcd.internal.usage.RequestUsage;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import java.time.Duration;

/**
 * The settings of the usage counters and the slow request log.
 *
 * @param slowThreshold zero if the log is off
 */
public record UsageSettings(boolean counting, Duration slowThreshold) {
    /**
     * Reads the settings.
     *
     * @throws io.quorlite.node.internal.support.error.AgentException if a setting is invalid
     */
    public static UsageSettings of(Configuration configuration) {
        return new UsageSettings(
                configuration.choice(SettingKey.USAGE_COUNTERS, "on", "off").equals("on"),
                configuration.duration(SettingKey.SLOW_REQUEST_THRESHOLD));
    }

    public void applyTo(RequestUsage usage) {
        usage.configure(counting, slowThreshold);
    }
}
