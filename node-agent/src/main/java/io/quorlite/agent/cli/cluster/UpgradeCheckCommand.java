package io.quorlite.agent.cli.cluster;

import io.quorlite.agent.admin.api.ClusterStatus;
import io.quorlite.agent.admin.api.NodeStatus;
import io.quorlite.agent.admin.api.SettingList;
import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.FindingLines;
import io.quorlite.agent.cluster.upgrade.UpgradeCheck;
import io.quorlite.agent.host.config.Configuration;
import io.quorlite.agent.host.config.DataFolder;
import io.quorlite.agent.host.config.SettingKey;
import io.quorlite.agent.host.config.Version;
import io.quorlite.agent.host.sysinfo.Finding;
import io.quorlite.agent.host.sysinfo.Finding.Verdict;
import io.quorlite.agent.support.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;

@Command(name = "check")
final class UpgradeCheckCommand extends AgentCommand {
    private static final Duration CALL = Duration.ofSeconds(15);

    @Override
    public ExitCode execute() throws Exception {
        DataFolder folder = UpgradeCommand.local(this);
        AdminClient client = AdminClients.local(this);
        List<Finding> findings = UpgradeCheck.findings(
                client.get("/v1/status", ClusterStatus.class, timeout(CALL)), host(folder, client));
        FindingLines.show(this, "UpgradeReport", findings);
        if (has(findings, Verdict.REJECT)) {
            boolean versions = findings.stream()
                    .anyMatch(one -> one.name().equals(UpgradeCheck.VERSIONS) && one.verdict() == Verdict.REJECT);
            return versions ? ExitCode.VERSION_SKEW : ExitCode.PREFLIGHT;
        }
        return has(findings, Verdict.WARN) ? ExitCode.DEGRADED : ExitCode.OK;
    }

    private static boolean has(List<Finding> findings, Verdict verdict) {
        return findings.stream().anyMatch(one -> one.verdict() == verdict);
    }

    private static UpgradeCheck.Host host(DataFolder folder, AdminClient client) throws IOException {
        Map<String, String> former = new TreeMap<>();
        for (SettingList.Entry shown :
                client.get("/v1/config", SettingList.class, CALL).settings()) {
            if (shown.origin().equals("default")) {
                former.put(shown.key(), shown.value());
            }
        }
        // Loading the configuration also throws if it has settings that this binary's version does not support.
        Configuration configuration = Configuration.load(Map.of(), System.getenv(), folder.config());
        Map<String, String> now = new TreeMap<>();
        for (SettingKey key : SettingKey.values()) {
            if (configuration.get(key).origin().equals("default")) {
                now.put(key.path(), configuration.text(key));
            }
        }
        return new UpgradeCheck.Host(
                Version.current(),
                client.get("/v1/node", NodeStatus.class, CALL).size().dbSizeBytes(),
                Files.getFileStore(folder.root()).getUsableSpace(),
                former,
                now);
    }
}
