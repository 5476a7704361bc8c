package io.quorlite.node.internal.data.restore;

import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.cluster.settings.Inventory;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.RestoreDestination;
import io.quorlite.node.internal.support.error.AgentException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a restored cluster's first node, from which the cluster's settings follow. In descending
 * precedence, the sources are: the continued backup, the settings last in effect on this host, and the old cluster's
 * inventory. Immutable.
 */
public final class CarriedSettings {
    private final Configuration own;
    private final Configuration result;
    private final NodeSettings node;
    private final Map<SettingKey, String> fromBackup;

    /**
     * Chooses the settings.
     *
     * @param old the configuration that was last in effect on this host
     * @param source the continuous backup that is restored, or null
     */
    CarriedSettings(
            RestoreDestination destination,
            Configuration old,
            Inventory inventory,
            BackupContinuation continuation,
            BackupContinuation.@Nullable Source source,
            StoppedRestore.Purpose purpose) {
        own = destination.configuration();
        node = destination.settings(own);
        fromBackup = inventory.carriedTo(node.name());
        Set<SettingKey> keys = fromBackup.keySet();
        keys.remove(SettingKey.BACKUP_CONTINUOUS_TARGET);
        keys.removeIf(key -> key.group().stream().anyMatch(old::isSet)
                || continuation.settings().containsKey(key));
        if (purpose == StoppedRestore.Purpose.STAGING_COPY) {
            keys.removeIf(key -> key.path().startsWith("backup."));
        } else if (purpose == StoppedRestore.Purpose.TRIAL) {
            keys.remove(SettingKey.BACKUP_DIRECTORY);
        }
        if (!node.secured()) {
            keys.removeAll(List.of(SettingKey.BACKUP_INCLUDE_CA, SettingKey.VOTERS, SettingKey.STANDBYS));
        }
        if (continuation.target() != null) {
            // the way to the continued target is known to work, so no older value may alter it
            keys.remove(SettingKey.BACKUP_PASSPHRASE_FILE);
            keys.removeIf(key -> source == null
                    ? SharedSettings.OF_CONTINUOUS_BACKUP.contains(key)
                    : source.s3() != null && S3Settings.KEYS.contains(key));
        }
        Configuration chosen = old.withAssigned(continuation.settings());
        // backup.includeCa is valid only after the passphrase
        for (SettingKey key : keys.stream()
                .sorted(Comparator.comparing(SettingKey.BACKUP_INCLUDE_CA::equals))
                .toList()) {
            Configuration next = chosen.withAssigned(key.group().stream()
                    .collect(Collectors.toMap(one -> one, one -> fromBackup.getOrDefault(one, one.defaultValue()))));
            try {
                var unused = destination.settings(next);
                chosen = next;
            } catch (AgentException invalidOnThisNode) {
                key.group().forEach(keys::remove);
            }
        }
        result = chosen;
    }

    /** Returns the configuration that the restored node will have. */
    Configuration result() {
        return result;
    }

    /** Returns the settings to add to the node's configuration files. */
    Map<SettingKey, String> added() {
        return Stream.of(SettingKey.values())
                .filter(key -> !result.text(key).equals(own.text(key)))
                .collect(Collectors.toMap(key -> key, result::text));
    }

    /** Returns whether the node that replaces the value's old node will have the value. */
    boolean keeps(Inventory.Value value) {
        SettingKey key = value.key();
        // without join, the other nodes come from the same launcher as this one
        boolean onOtherNodes =
                node.secured() ? isJoinOption(key) : own.text(key).equals(value.text());
        return result.text(key).strip().equals(value.text())
                && (key.scope() != SettingKey.Scope.NODE || value.node().equals(node.name()) || onOtherNodes);
    }

    private boolean isJoinOption(SettingKey key) {
        return key.scope() == SettingKey.Scope.NODE
                && key.carry() == SettingKey.Carry.CARRIED
                && !key.option().isEmpty()
                && !result.text(key).isBlank()
                && !result.text(key).equals(key.defaultValue());
    }

    /** Returns the options that give a joining node the carried settings of a node, each after a space. */
    public String joinOptions() {
        return Stream.of(SettingKey.values())
                .filter(this::isJoinOption)
                .map(key -> " " + key.option() + " " + Step.quoted(result.text(key)))
                .collect(Collectors.joining());
    }

    /** Returns sentences that name the settings from the backup, and the files that all nodes need. */
    public List<String> describe() {
        String values = fromBackup.entrySet().stream()
                .map(one -> one.getKey().path() + "=" + one.getValue())
                .collect(Collectors.joining(" "));
        String files = Stream.of(
                        SettingKey.BACKUP_PASSPHRASE_FILE,
                        SettingKey.BACKUP_S3_CREDENTIALS_FILE,
                        SettingKey.BACKUP_S3_CA_FILE,
                        SettingKey.BACKUP_DIRECTORY)
                .map(result::text)
                .filter(text -> !text.isBlank() && !BackupTargets.isS3(text))
                .collect(Collectors.joining(" and "));
        return Stream.of(
                        values.isEmpty() ? "" : "Settings from the backup: " + values,
                        files.isEmpty() ? "" : "For its backups, each host needs " + files + ".")
                .filter(line -> !line.isEmpty())
                .map(line -> line.replaceAll("\\p{Cc}", "?"))
                .toList();
    }
}
