package io.quorlite.agent.cluster.upgrade;

import io.quorlite.agent.node.ExitCode;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.members.Release;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.SettingList;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.data.backup.BackupStatus;
import io.quorlite.node.internal.data.backup.LastManualBackup;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.host.config.Version;
import io.quorlite.node.internal.host.sysinfo.Finding;
import io.quorlite.node.internal.host.sysinfo.Finding.Verdict;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The pre-upgrade checks, which report what an upgrade would do and what would block it. The checks use facts that were
 * collected before.
 */
public final class UpgradeCheck {
    /** The name of the {@link Finding} that reports whether the cluster can be upgraded to this binary's version. */
    public static final String VERSIONS = "versions";

    /** The name of the {@link Finding} on free disk space. Scripts may depend on it, so it keeps its released value. */
    public static final String DISK_SPACE = "room";

    private static final Duration BACKUP_AGE_MAX = Duration.ofHours(26);

    /**
     * The free disk space that an upgrade needs in addition to the rollback copy of the database, for the node's writes
     * while that copy exists.
     */
    private static final long SPARE_BYTES = 64L << 20;

    private UpgradeCheck() {}

    /**
     * The facts about this host that the checks need.
     *
     * @param program the version of this binary
     * @param databaseBytes the size of the node's database
     * @param freeBytes the free space on the data disk
     * @param formerDefaults the running version's defaults for settings that are not configured, by key
     * @param defaults this version's defaults, by key
     */
    public record Host(
            String program,
            long databaseBytes,
            long freeBytes,
            Map<String, String> formerDefaults,
            Map<String, String> defaults) {
        /** Reads the facts from the running node and from its data directory. */
        public static Host read(DataFolder folder, AdminClient client, Duration timeout) throws IOException {
            Map<String, String> former = new TreeMap<>();
            for (SettingList.Entry shown :
                    client.get("/v1/config", SettingList.class, timeout).settings()) {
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
            return new Host(
                    Version.current(),
                    client.nodeStatus(timeout).size().dbSizeBytes(),
                    Files.getFileStore(folder.root()).getUsableSpace(),
                    former,
                    now);
        }
    }

    /** Returns the exit code for the worst verdict. */
    public static ExitCode exitCode(List<Finding> findings) {
        if (has(findings, Verdict.REJECT)) {
            boolean versions =
                    findings.stream().anyMatch(one -> one.name().equals(VERSIONS) && one.verdict() == Verdict.REJECT);
            return versions ? ExitCode.of(ErrorKind.VERSION_SKEW) : ExitCode.of(ErrorKind.PREFLIGHT);
        }
        return has(findings, Verdict.WARN) ? ExitCode.of(ErrorKind.DEGRADED) : ExitCode.OK;
    }

    private static boolean has(List<Finding> findings, Verdict verdict) {
        return findings.stream().anyMatch(one -> one.verdict() == verdict);
    }

    public static List<Finding> findings(ClusterStatus status, Host host) {
        return findings(status, host, UpgradeCoordinator::acceptsConnections);
    }

    /**
     * Runs all pre-upgrade checks.
     *
     * @param acceptsConnections tests whether a peer address accepts connections; used for members without an admin API
     */
    static List<Finding> findings(ClusterStatus status, Host host, Predicate<String> acceptsConnections) {
        return List.of(
                versions(status, host.program()),
                members(status, acceptsConnections),
                clients(status),
                backup(status),
                diskSpace(host),
                settings(host));
    }

    private static Finding versions(ClusterStatus status, String program) {
        String all = status.members().stream()
                .map(member -> member.name() + " " + (member.version() == null ? "unknown" : member.version()))
                .collect(Collectors.joining(", "));
        Release cluster = status.clusterRelease();
        String obstacle =
                Release.of(program).map(release -> release.obstacle(cluster)).orElse(null);
        return obstacle == null
                ? pass(VERSIONS, all + "; this binary is " + program)
                : new Finding(VERSIONS, all + "; this binary is " + program, Verdict.REJECT, obstacle);
    }

    private static Finding members(ClusterStatus status, Predicate<String> acceptsConnections) {
        Optional<String> obstacle = Readiness.obstacle(status, acceptsConnections);
        return obstacle.isEmpty()
                ? pass("members", "all healthy")
                : new Finding(
                        "members",
                        obstacle.get(),
                        Verdict.WARN,
                        Advice.of("the upgrade waits until this is resolved; for details: ", Step.of("status")));
    }

    private static Finding clients(ClusterStatus status) {
        long voters = status.members().stream().filter(MemberStatus::isVoter).count();
        return pass(
                "clients",
                voters > 2
                        ? "served throughout, because nodes restart one at a time"
                        : "must wait a few seconds while " + (voters == 1 ? "the only voter" : "each of the two voters")
                                + " restarts");
    }

    private static Finding backup(ClusterStatus status) {
        BackupStatus backup = status.backup();
        if (backup == null) {
            return pass(
                    "last backup",
                    "the running version has no scheduled backups; each node's database is copied before its upgrade");
        }
        Long age = backup.ageSeconds();
        String text = age == null ? "no scheduled backup exists yet" : backup.age() + " old";
        if (age != null && age <= BACKUP_AGE_MAX.toSeconds()) {
            return pass("last backup", text);
        }
        LastManualBackup manual = backup.manual();
        if (manual != null && manual.ageSeconds() <= BACKUP_AGE_MAX.toSeconds()) {
            String manualAge = DurationText.format(Duration.ofSeconds(Math.max(1, manual.ageSeconds())));
            return pass("last backup", "a manual backup, " + manualAge + " old; check that you have its file");
        }
        return new Finding(
                "last backup",
                text,
                Verdict.WARN,
                Advice.of(
                        "run ",
                        Step.of("backup create"),
                        " before you upgrade; a node before 0.7 does not report that backup to this check"));
    }

    private static Finding diskSpace(Host host) {
        long needed = host.databaseBytes() + host.databaseBytes() / 8 + SPARE_BYTES;
        String text = Sizes.format(host.freeBytes()) + " of disk space free; the rollback copy of the database needs "
                + Sizes.format(host.databaseBytes());
        return host.freeBytes() < needed
                ? new Finding(
                        DISK_SPACE,
                        text,
                        Verdict.REJECT,
                        "free another " + Sizes.format(needed - host.freeBytes()) + " of disk space")
                : pass(DISK_SPACE, text);
    }

    /**
     * Warns about settings that the operator has not set and whose defaults differ between the running version and this
     * binary's version.
     */
    private static Finding settings(Host host) {
        List<String> changed = new ArrayList<>();
        new TreeMap<>(host.formerDefaults()).forEach((key, value) -> {
            String now = host.defaults().get(key);
            if (now != null && !now.equals(value)) {
                changed.add("the default of " + key + " changes from " + shown(value) + " to " + shown(now));
            }
        });
        return changed.isEmpty()
                ? pass("settings", "no defaults change")
                : new Finding(
                        "settings",
                        String.join(", ", changed),
                        Verdict.WARN,
                        Advice.of("to keep an old value: ", Step.of("config set", "KEY=VALUE")));
    }

    private static String shown(String value) {
        return value.isEmpty() ? "(empty)" : value;
    }

    private static Finding pass(String name, String value) {
        return new Finding(name, value, Verdict.PASS, "");
    }
}
