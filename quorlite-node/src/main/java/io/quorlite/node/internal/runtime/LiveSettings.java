package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.node.internal.cluster.settings.ClusterSettings;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.observe.activity.UsageSettings;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The action that applies a {@linkplain SettingKey.Change#LIVE live} setting to the running node. */
record LiveSettings(
        MemberStore store,
        RunningServer server,
        @Nullable Security security,
        ClusterSettings shared,
        Registration registration,
        Hosting hosting)
        implements BiConsumer<SettingKey, Configuration> {
    @Override
    public void accept(SettingKey key, Configuration settings) {
        switch (key) {
            case LOG_LEVEL, LOG_FORMAT -> hosting.logSettingsChanged(settings);
            case ROLE, FAILURE_DOMAIN -> registration.settings(settings);
            case QUOTA -> store.quotaBytes(settings.size(key));
            case SQL_QUOTA -> store.databases().quotaBytes(NodeSettings.sqlQuota(settings));
            case USAGE_COUNTERS, SLOW_REQUEST_THRESHOLD ->
                UsageSettings.of(settings).applyTo(server.usage());

            case TLS_SAN -> {
                if (security != null) {
                    security.extraNames(ExtraNames.of(settings));
                }
            }
            default -> {
                if (!key.path().matches("(backup|compaction)\\..*")) {
                    throw new IllegalStateException("the live setting " + key.path() + " has no action");
                }
            }
        }
        shared.reloaded(settings);
    }
}
