package io.quorlite.node.internal.admin.routes;

import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.Setting;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.host.config.SettingText;
import io.quorlite.node.internal.support.error.AgentException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** The settings in effect in a running node, which can be reloaded without a restart. Thread-safe. */
public final class RunningConfiguration {
    private final Supplier<Configuration> reloader;
    private final BiConsumer<SettingKey, Configuration> apply;
    private final EnumMap<SettingKey, Setting> effective = new EnumMap<>(SettingKey.class);

    /**
     * Creates the running configuration from the configuration that the node started with.
     *
     * @param reloader rereads the configuration as at startup, and throws if it is invalid
     * @param apply applies a {@linkplain SettingKey.Change#LIVE live} setting from the reloaded configuration
     */
    public RunningConfiguration(
            Configuration started, Supplier<Configuration> reloader, BiConsumer<SettingKey, Configuration> apply) {
        this.reloader = reloader;
        this.apply = apply;
        for (SettingKey key : SettingKey.values()) {
            effective.put(key, started.get(key));
        }
    }

    /** A setting whose configured value differed from the running node's at the time of the reload. */
    public record Change(String key, String value, String origin, State state) {}

    /** Whether a reload applied a changed setting, or the setting takes effect only after a restart. */
    public enum State {
        APPLIED,
        NEEDS_RESTART
    }

    /** Returns the settings in effect, without the passwords in URLs. */
    public synchronized Map<SettingKey, Setting> settings() {
        Map<SettingKey, Setting> shown = new EnumMap<>(effective);
        shown.replaceAll(SettingText::shown);
        return shown;
    }

    /**
     * Rereads the configuration and applies the live settings. Other changed settings are reported on every reload
     * until the node restarts.
     *
     * @throws AgentException if a setting is invalid; settings that were applied before it stay in effect
     */
    public synchronized List<Change> reload() {
        Configuration next = reloader.get();
        List<Change> changes = new ArrayList<>();
        for (SettingKey key : SettingKey.values()) {
            Setting setting = next.get(key);
            Setting before = Optional.ofNullable(effective.get(key)).orElse(setting);
            if (!setting.text().equals(before.text())) {
                changes.add(new Change(
                        key.path(),
                        SettingText.shown(key, setting.text()),
                        setting.origin(),
                        changed(key, setting, next)));
            }
        }
        return changes;
    }

    private State changed(SettingKey key, Setting setting, Configuration next) {
        if (key.change() != SettingKey.Change.LIVE) {
            return State.NEEDS_RESTART;
        }
        apply.accept(key, next);
        effective.put(key, setting);
        return State.APPLIED;
    }
}
