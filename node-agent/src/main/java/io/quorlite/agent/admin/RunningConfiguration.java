package io.quorlite.agent.admin;

import io.quorlite.agent.config.Configuration;
import io.quorlite.agent.config.Key;
import io.quorlite.agent.config.Setting;
import io.quorlite.agent.refusal.Refusal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The settings in effect in a running node, which can be reloaded without a restart. Thread-safe. */
public final class RunningConfiguration {
    private final Supplier<Configuration> again;
    private final Map<Key, Consumer<Configuration>> hot;
    private final EnumMap<Key, Setting> inForce = new EnumMap<>(Key.class);

    /**
     * Creates the holder.
     *
     * @param again rereads the configuration as at startup, and throws if it is invalid
     * @param hot the reloadable settings, each with the action that applies it
     */
    public RunningConfiguration(
            Configuration started, Supplier<Configuration> again, Map<Key, Consumer<Configuration>> hot) {
        this.again = again;
        this.hot = new EnumMap<>(hot);
        for (Key key : Key.values()) {
            inForce.put(key, started.get(key));
        }
    }

    /** A setting whose configured value differed from the running node's at the time of the reload. */
    public record Change(String key, String value, String origin, State state) {}

    /** The outcome of a changed setting. */
    public enum State {
        APPLIED,
        NEEDS_RESTART
    }

    /** Returns the settings in effect. */
    public synchronized Map<Key, Setting> settings() {
        return new EnumMap<>(inForce);
    }

    /**
     * Rereads the configuration and applies the reloadable settings. Other changed settings are reported on every
     * reload until the node restarts.
     *
     * @throws Refusal if a setting is invalid; settings that were applied before it stay in effect
     */
    public synchronized List<Change> reload() {
        Configuration next = again.get();
        List<Change> changes = new ArrayList<>();
        for (Key key : Key.values()) {
            Setting setting = next.get(key);
            Setting before = Optional.ofNullable(inForce.get(key)).orElse(setting);
            if (!setting.text().equals(before.text())) {
                changes.add(new Change(key.path(), setting.text(), setting.origin(), changed(key, setting, next)));
            }
        }
        return changes;
    }

    private State changed(Key key, Setting setting, Configuration next) {
        Consumer<Configuration> apply = hot.get(key);
        if (apply == null) {
            return State.NEEDS_RESTART;
        }
        apply.accept(next);
        inForce.put(key, setting);
        return State.APPLIED;
    }
}
