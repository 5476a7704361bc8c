package io.quorlite.agent.node.lifecycle;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.AdminRoutes;
import io.quorlite.node.internal.admin.routes.ContinuousBackupRoutes;
import io.quorlite.node.internal.admin.routes.RunningConfiguration.Change;
import io.quorlite.node.internal.admin.routes.RunningConfiguration.State;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.host.config.ConfigFiles;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.FileOwnership;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.DirectoryHolder;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.NodeSetup;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Validates and stores new settings of the local node, and makes a running node and its cluster apply them.
 *
 * @param file the node's main configuration file
 * @param timeout the timeout of each call to the node
 */
public record SettingsChange(DataFolder folder, Path file, AdminClient node, Duration timeout) {
    /** Changes the settings, and returns the outcome of each for the operator. */
    public Map<SettingKey, String> apply(Map<SettingKey, String> wanted) throws IOException {
        String advertised = wanted.get(SettingKey.ADVERTISE_HOST);
        if (advertised != null && !advertised.isEmpty()) {
            NodeSetup.requireAdvertisable(SettingKey.ADVERTISE_HOST.path(), advertised.replaceAll("[\\[\\]]", ""));
        }
        Configuration own = Configuration.load(Map.of(), Map.of(), file);
        Map<SettingKey, String> complete = withGroups(wanted, own);
        NodeSettings.of(own.withAssigned(complete), folder.root(), "", "");
        boolean runs = DirectoryHolder.hasNode(folder);
        ConfigFiles.set(file, complete);
        FileOwnership.returnToOwner(folder, DataFile.CONFIG_DROP_INS.in(folder.root()));
        Map<SettingKey, String> states = runs ? running(wanted) : stopped(wanted);
        for (SettingKey key : List.of(
                SettingKey.BACKUP_CONTINUOUS_TARGET,
                SettingKey.BACKUP_DIRECTORY,
                SettingKey.BACKUP_PASSPHRASE_FILE,
                SettingKey.BACKUP_S3_CA_FILE,
                SettingKey.BACKUP_S3_CREDENTIALS_FILE)) {
            String text = wanted.getOrDefault(key, "");
            boolean created = key == SettingKey.BACKUP_DIRECTORY
                    && BackupSettings.of(own.withAssigned(complete), folder.root())
                            .createsDirectory();
            if (!text.isEmpty()
                    && !created
                    && !BackupTargets.isS3(text)
                    && Files.notExists(folder.root().resolve(text))) {
                states.put(
                        key,
                        "saved, but backups FAIL until " + folder.root().resolve(text) + " exists; create or mount it");
            }
        }
        if (runs
                && wanted.containsKey(SettingKey.BACKUP_INCLUDE_CA)
                && BackupSettings.isTrue(own.withAssigned(complete), SettingKey.BACKUP_INCLUDE_CA)
                && Files.notExists(folder.pki())) {
            states.put(
                    SettingKey.BACKUP_INCLUDE_CA,
                    "saved, but has no effect, because the cluster has no CA of its own; back up any certificate"
                            + " files separately");
        }
        return states;
    }

    /** Adds the cluster's values of the settings that change together with the wanted ones. */
    private Map<SettingKey, String> withGroups(Map<SettingKey, String> wanted, Configuration own) {
        Map<SettingKey, String> complete = new EnumMap<>(wanted);
        Configuration effective = SharedSettings.lastKnown(folder).applyTo(own);
        wanted.keySet().stream()
                .flatMap(key -> key.group().stream())
                .filter(key -> !effective.text(key).equals(own.text(key)))
                .forEach(key -> complete.putIfAbsent(key, effective.text(key)));
        return complete;
    }

    private static Map<SettingKey, String> stopped(Map<SettingKey, String> wanted) {
        Map<SettingKey, String> states = new EnumMap<>(SettingKey.class);
        wanted.keySet().forEach(key -> states.put(key, "from the next start"));
        return states;
    }

    private Map<SettingKey, String> running(Map<SettingKey, String> wanted) {

        AdminRoutes.Reloaded reply = node.post("/v1/config/reload", null, AdminRoutes.Reloaded.class, timeout);
        Map<SettingKey, String> states = new EnumMap<>(SettingKey.class);
        for (SettingKey key : wanted.keySet()) {
            Change change = reply.changes().stream()
                    .filter(one -> one.key().equals(key.path()))
                    .findFirst()
                    .orElse(null);
            if (change == null) {
                states.put(
                        key,
                        "unchanged: the node already has this value, or an option or environment variable overrides it");
            } else if (change.state() == State.APPLIED) {
                states.put(key, "applied");
            } else {
                states.put(
                        key,
                        folder.isEmbedded()
                                ? "needs a restart of the application"
                                : "needs restart: " + Step.of("restart").in(folder.root()));
            }
        }
        share(wanted, states);
        return states;
    }

    /**
     * Applies the cluster-wide settings in {@code wanted} to the whole cluster, even if their values on this node are
     * unchanged.
     */
    private void share(Map<SettingKey, String> wanted, Map<SettingKey, String> states) {
        List<SettingKey> keys =
                wanted.keySet().stream().filter(SharedSettings.KEYS::contains).toList();
        if (keys.isEmpty()) {
            return;
        }
        try {
            SharedSettings before = SharedSettings.lastKnown(folder);
            var request = new ContinuousBackupRoutes.ShareRequest(
                    keys.stream().map(SettingKey::path).toList());
            var unused = node.call("POST", ContinuousBackupRoutes.SETTINGS, request, timeout);
            SharedSettings after = SharedSettings.lastKnown(folder);
            keys.stream()
                    .filter(key -> !before.text(key).equals(after.text(key)))
                    // an option or a variable may have overridden the value; the target is stored in another form
                    .filter(key -> key == SettingKey.BACKUP_CONTINUOUS_TARGET
                            || after.text(key).equals(wanted.get(key)))
                    .forEach(key -> states.put(key, "applied"));
        } catch (AgentException e) {
            // a node of an older release lacks the route, or shares fewer settings
            if (e.kind() != ErrorKind.VERSION_SKEW && e.kind() != ErrorKind.USAGE) {
                keys.forEach(
                        key -> states.put(key, "saved on this node, but not yet for the cluster: " + e.getMessage()));
            }
        }
    }
}
