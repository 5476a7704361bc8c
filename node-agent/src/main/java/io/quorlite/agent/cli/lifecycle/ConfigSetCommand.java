package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.admin.routes.AdminRoutes;
import io.quorlite.agent.admin.routes.ContinuousBackupRoutes;
import io.quorlite.agent.admin.routes.RunningConfiguration.Change;
import io.quorlite.agent.admin.routes.RunningConfiguration.State;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.data.backup.continuous.SharedSettings;
import io.quorlite.agent.host.config.ConfigFiles;
import io.quorlite.agent.host.config.Configuration;
import io.quorlite.agent.host.config.DataFolder;
import io.quorlite.agent.host.config.SettingKey;
import io.quorlite.agent.host.config.SettingText;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.agent.node.NodeSettings;
import io.quorlite.agent.node.lifecycle.NodeSetup;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.members.Release;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code config set}: writes settings to {@code config.d/90-set.yaml}. A running node then applies those settings that
 * need no restart.
 */
@Command(name = "set")
public final class ConfigSetCommand extends AgentCommand {
    /** The fixed settings that {@code init} stores for the whole cluster. */
    private static final Set<SettingKey> CLUSTER_WIDE = Set.of(SettingKey.VOTERS, SettingKey.STANDBYS);

    private static final Duration CALL = Duration.ofSeconds(30);

    @Mixin
    final ConfigFile options = new ConfigFile();

    @Parameters(
            arity = "1..*",
            paramLabel = "KEY=VALUE",
            description = "The settings to change, such as log.level=debug. 'config default' lists all keys.")
    List<String> assignments = new ArrayList<>();

    record Result(String file, List<Setting> settings) {}

    record Setting(String key, String value, String state) {}

    @Override
    public ExitCode execute() throws Exception {
        DataFolder folder = folder();
        Path file = options.config == null ? folder.config() : options.config;
        Map<SettingKey, String> wanted = parsed();
        String advertised = wanted.get(SettingKey.ADVERTISE_HOST);
        if (advertised != null && !advertised.isEmpty()) {
            NodeSetup.requireAdvertisable(SettingKey.ADVERTISE_HOST.path(), advertised.replaceAll("[\\[\\]]", ""));
        }
        Configuration next = Configuration.load(Map.of(), Map.of(), file).withAssigned(wanted);
        NodeSettings.of(next, folder.root(), "", "");
        boolean runs = new BackgroundProcess(folder).process().isPresent();
        if (runs && wanted.containsKey(SettingKey.ROLE)) {
            requireArbitersSupported();
        }
        ConfigFiles.set(file, wanted);
        Map<SettingKey, String> states = runs ? running(folder, wanted) : stopped(wanted);
        show(wanted, states, ConfigFiles.dropInOfSet(file));
        return ExitCode.OK;
    }

    /**
     * Throws unless the cluster version is at least 0.4. The role setting must not be written to the configuration file
     * earlier, because release 0.3 does not start with an unknown key.
     */
    private void requireArbitersSupported() {
        Release cluster = AdminClients.local(this).clusterStatus(timeout(CALL)).clusterRelease();
        if (cluster.compareTo(new Release(0, 4)) < 0) {
            throw new AgentException(
                    ExitCode.VERSION_SKEW,
                    "VERSION_SKEW",
                    SettingKey.ROLE.path() + " needs cluster version 0.4, but the cluster has " + cluster
                            + ". Nothing was changed.",
                    "Upgrade every node, then run: node-agent upgrade finalize");
        }
    }

    private Map<SettingKey, String> parsed() {
        Map<SettingKey, String> wanted = new EnumMap<>(SettingKey.class);
        for (String assignment : assignments) {
            int equals = assignment.indexOf('=');
            if (equals <= 0) {
                throw new AgentException(ExitCode.USAGE, "'" + assignment + "' is not of the form key=value");
            }
            SettingKey key = ConfigFiles.key(assignment.substring(0, equals).strip());
            if (key.change() == SettingKey.Change.FIXED) {
                String reason = CLUSTER_WIDE.contains(key)
                        ? " is a cluster-wide setting that the first node stores at init; config set cannot change it"
                        : " is fixed by init or join and cannot be changed";
                throw new AgentException(ExitCode.USAGE, key.path() + reason);
            }
            wanted.put(key, assignment.substring(equals + 1).strip());
        }
        return wanted;
    }

    private static Map<SettingKey, String> stopped(Map<SettingKey, String> wanted) {
        Map<SettingKey, String> states = new EnumMap<>(SettingKey.class);
        wanted.keySet().forEach(key -> states.put(key, "from the next start"));
        return states;
    }

    private Map<SettingKey, String> running(DataFolder folder, Map<SettingKey, String> wanted) {
        AdminClient node = AdminClients.local(this);
        AdminRoutes.Reloaded reply = node.post("/v1/config/reload", null, AdminRoutes.Reloaded.class, timeout(CALL));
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
                states.put(key, "needs restart: node-agent restart --data-dir " + folder.root());
            }
        }
        share(node, wanted, states);
        return states;
    }

    /**
     * Applies the continuous backup settings in {@code wanted} to the whole cluster, even if their values on this node
     * are unchanged.
     */
    private void share(AdminClient node, Map<SettingKey, String> wanted, Map<SettingKey, String> states) {
        List<SettingKey> keys =
                wanted.keySet().stream().filter(SharedSettings.KEYS::contains).toList();
        if (keys.isEmpty()) {
            return;
        }
        try {
            SharedSettings before = SharedSettings.lastKnown(folder());
            var request = new ContinuousBackupRoutes.ShareRequest(
                    keys.stream().map(SettingKey::path).toList());
            var unused = node.call("POST", ContinuousBackupRoutes.SETTINGS, request, timeout(CALL));
            SharedSettings after = SharedSettings.lastKnown(folder());
            keys.stream()
                    .filter(key -> !before.text(key).equals(after.text(key)))
                    .forEach(key -> states.put(key, "applied"));
        } catch (AgentException e) {
            if (e.exitCode() != ExitCode.VERSION_SKEW) {
                keys.forEach(
                        key -> states.put(key, "saved on this node, but not yet for the cluster: " + e.getMessage()));
            }
        }
    }

    private void show(Map<SettingKey, String> wanted, Map<SettingKey, String> states, Path dropIn) {
        List<Setting> settings = new ArrayList<>();
        wanted.forEach((key, value) ->
                settings.add(new Setting(key.path(), SettingText.shown(key, value), states.getOrDefault(key, ""))));
        if (global.output.isMachine()) {
            printResult("ConfigurationChange", new Result(dropIn.toString(), settings));
        } else if (global.output != OutputForm.QUIET) {
            settings.forEach(setting -> out().println(String.format(
                    Locale.ROOT, "%s = %s: %s", setting.key(), setting.value(), hint(setting.state()))));
        }
    }
}
