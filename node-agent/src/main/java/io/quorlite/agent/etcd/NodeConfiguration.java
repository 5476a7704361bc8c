package io.quorlite.agent.etcd;

import static io.quorlite.agent.etcd.flags.EtcdFlag.AUTH_TOKEN;
import static io.quorlite.agent.etcd.flags.EtcdFlag.AUTO_COMPACTION_MODE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.AUTO_COMPACTION_RETENTION;
import static io.quorlite.agent.etcd.flags.EtcdFlag.CORS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.ELECTION_TIMEOUT;
import static io.quorlite.agent.etcd.flags.EtcdFlag.LOG_FORMAT;
import static io.quorlite.agent.etcd.flags.EtcdFlag.LOG_LEVEL;
import static io.quorlite.agent.etcd.flags.EtcdFlag.MAX_REQUEST_BYTES;
import static io.quorlite.agent.etcd.flags.EtcdFlag.MAX_TXN_OPS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.NAME;
import static io.quorlite.agent.etcd.flags.EtcdFlag.QUOTA_BACKEND_BYTES;
import static io.quorlite.agent.etcd.flags.EtcdFlag.SNAPSHOT_CATCHUP_ENTRIES;
import static io.quorlite.agent.etcd.flags.EtcdFlag.SNAPSHOT_COUNT;
import static io.quorlite.agent.etcd.flags.EtcdFlag.WARNING_UNARY_REQUEST_DURATION;
import static io.quorlite.agent.etcd.flags.EtcdFlag.WATCH_PROGRESS_NOTIFY_INTERVAL;

import io.quorlite.agent.etcd.flags.EtcdFlag;
import io.quorlite.agent.etcd.flags.FlagValues;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.Setting;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.support.error.AgentException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Translates etcd's flags to the node's own settings. A flag that is set has the highest precedence, and a flag's
 * default the lowest, so {@code NODE_AGENT_*} variables and {@code node-agent config set} work in between.
 */
final class NodeConfiguration {
    private static final long QUOTA_BYTES_DEFAULT = 2L << 30;
    private static final long QUOTA_BYTES_UNLIMITED = 1L << 46;

    /** The smallest quota. An empty database has 56 KiB, more than etcd's, and would otherwise start full. */
    private static final long QUOTA_BYTES_MIN = 96 << 10;

    private static final long SNAPSHOT_ENTRIES_MIN = 10;
    private static final long ENTRIES_MAX = 1L << 40;

    private static final Duration RETENTION_MAX = Duration.ofDays(366);

    private final FlagValues flags;
    private final List<String> warnings = new ArrayList<>();
    private final Map<SettingKey, Setting> defaults = new EnumMap<>(SettingKey.class);
    private final Map<SettingKey, Setting> given = new EnumMap<>(SettingKey.class);

    NodeConfiguration(FlagValues flags) {
        this.flags = flags;
        given.put(SettingKey.NAME, new Setting(flags.text(NAME), NAME.toString()));
        defaults.put(
                SettingKey.BACKUP_SCHEDULE,
                new Setting("cluster", "default")); // no backups by default: etcd's volumes are not sized for them
        // Halve etcd's election timeout: Quorlite replaces a hung leader after four to eight election timeouts, whereas
        // etcd does so after one to two. Halving etcd's default gives Quorlite's default.
        put(
                SettingKey.ELECTION_TIMEOUT,
                ELECTION_TIMEOUT,
                Math.max(100, flags.number(ELECTION_TIMEOUT, 1, 50_000)) / 2 + "ms");
        put(
                SettingKey.SNAPSHOT_ENTRIES,
                SNAPSHOT_COUNT,
                Math.max(SNAPSHOT_ENTRIES_MIN, entries(SNAPSHOT_COUNT, 10_000)));
        put(SettingKey.LOG_TAIL_ENTRIES, SNAPSHOT_CATCHUP_ENTRIES, entries(SNAPSHOT_CATCHUP_ENTRIES, 5_000));
        long quota = flags.number(QUOTA_BACKEND_BYTES, Long.MIN_VALUE, Long.MAX_VALUE);
        put(
                SettingKey.QUOTA,
                QUOTA_BACKEND_BYTES,
                quota == 0
                        ? QUOTA_BYTES_DEFAULT
                        : quota < 0
                                ? QUOTA_BYTES_UNLIMITED
                                : Math.max(QUOTA_BYTES_MIN, Math.min(quota, QUOTA_BYTES_UNLIMITED)));
        put(
                SettingKey.MAX_REQUEST_BYTES,
                MAX_REQUEST_BYTES,
                limited(
                        MAX_REQUEST_BYTES,
                        NodeSettings.REQUEST_LIMIT_MIN,
                        HeapLimits.ofThisProcess().requestBytes()));
        put(SettingKey.MAX_TXN_OPS, MAX_TXN_OPS, limited(MAX_TXN_OPS, 1, NodeSettings.OPERATIONS_LIMIT_MAX));
        put(
                SettingKey.COMPACTION_MODE,
                AUTO_COMPACTION_MODE,
                flags.choice(AUTO_COMPACTION_MODE, "periodic", "revision"));
        put(SettingKey.COMPACTION_RETENTION, AUTO_COMPACTION_RETENTION, retention());
        Duration progress = flags.duration(WATCH_PROGRESS_NOTIFY_INTERVAL);
        put(
                SettingKey.WATCH_PROGRESS_INTERVAL,
                WATCH_PROGRESS_NOTIFY_INTERVAL,
                progress.isZero()
                        ? "10m"
                        : Math.max(100, Math.min(progress.toMillis(), TimeUnit.DAYS.toMillis(1)))
                                + "ms"); // as in etcd, 0 selects ten minutes, and the minimum is 100 ms
        Duration slow = flags.duration(WARNING_UNARY_REQUEST_DURATION); // as in etcd, 0 selects the default
        put(
                SettingKey.SLOW_REQUEST_THRESHOLD,
                WARNING_UNARY_REQUEST_DURATION,
                slow.isZero() ? SettingKey.SLOW_REQUEST_THRESHOLD.defaultValue() : Math.max(1, slow.toMillis()) + "ms");
        put(SettingKey.CORS, CORS, flags.text(CORS));
        put(SettingKey.AUTH_TOKEN, AUTH_TOKEN, flags.text(AUTH_TOKEN));
        String level = flags.text(LOG_LEVEL).toLowerCase(Locale.ROOT);
        if (!List.of("debug", "info", "warn", "error", "dpanic", "panic", "fatal")
                .contains(level)) {
            throw flags.invalid(LOG_LEVEL, "use one of debug, info, warn, error, panic, fatal");
        }
        put(SettingKey.LOG_LEVEL, LOG_LEVEL, level.endsWith("panic") || level.equals("fatal") ? "error" : level);
        put(
                SettingKey.LOG_FORMAT,
                LOG_FORMAT,
                flags.choice(LOG_FORMAT, "json", "console").replace("console", "text"));
    }

    /** Returns the messages about values that do not take effect as they were given. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /**
     * Returns the flag's value, clamped to the range from {@code min} to {@code max}. Records a warning if that changes
     * the value.
     */
    private long limited(EtcdFlag flag, long min, long max) {
        long wanted = flags.number(flag, 0, Long.MAX_VALUE);
        long used = Math.max(min, Math.min(wanted, max));
        if (used != wanted) {
            warnings.add(flag + " is " + wanted + ", but Quorlite uses " + used
                    + ", and rejects only the requests above that limit; see docs/reference/etcd-differences.md");
        }
        return used;
    }

    /**
     * Converts {@code --auto-compaction-retention} to the node's retention setting. As in etcd, a duration given in
     * revision mode counts as one revision per nanosecond.
     */
    private String retention() {
        String text = flags.text(AUTO_COMPACTION_RETENTION);
        if (flags.text(AUTO_COMPACTION_MODE).equals("revision")) {
            if (text.matches("\\d{1,18}")) {
                return text;
            }
            long revisions = flags.duration(AUTO_COMPACTION_RETENTION).toNanos();
            warnings.add(AUTO_COMPACTION_RETENTION + " is " + text + " in the revision mode, which keeps " + revisions
                    + " revisions, as in etcd; give a number of revisions, or use the periodic mode");
            return Long.toString(revisions);
        }
        Duration time = text.matches("\\d{1,12}") ? Duration.ofHours(Long.parseLong(text)) : nodeDuration(text);
        if (time.compareTo(RETENTION_MAX) > 0) {
            warnings.add(AUTO_COMPACTION_RETENTION + " is " + text
                    + ", which exceeds 366 days, so the history is never compacted");
            return "0";
        }
        return time.isZero() || time.toSeconds() > 0 ? time.toSeconds() + "s" : "1s";
    }

    /** Parses a duration in Go's syntax, or in {@code node-agent}'s syntax, which also accepts days. */
    private Duration nodeDuration(String text) {
        try {
            return flags.duration(AUTO_COMPACTION_RETENTION);
        } catch (AgentException notGo) {
            return DurationText.parse(AUTO_COMPACTION_RETENTION.toString(), text, "h");
        }
    }

    /** Returns a number of log entries. As in etcd, 0 selects the default. */
    private long entries(EtcdFlag flag, long byDefault) {
        long entries = flags.number(flag, 0, Long.MAX_VALUE);
        return entries == 0 ? byDefault : Math.min(entries, ENTRIES_MAX);
    }

    private void put(SettingKey key, EtcdFlag flag, Object value) {
        if (flags.isSet(flag)) {
            given.put(key, new Setting(value.toString(), flag.toString()));
        } else {
            defaults.put(key, new Setting(value.toString(), "default"));
        }
    }

    Configuration load(DataFolder folder, Map<String, String> environment) {
        return Configuration.load(defaults, given, environment, folder.config());
    }
}
