package io.quorlite.agent.cli.common;

import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.common.internal.Advice;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.DatabaseSummary;
import io.quorlite.node.internal.admin.api.MemberState;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.SqlQuotaUsage;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.data.backup.BackupStatus;
import io.quorlite.node.internal.data.backup.continuous.ContinuousStatus;
import io.quorlite.node.internal.data.backup.continuous.RecoveryTime;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.Sizes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Renders the cluster's status as text. Does no I/O. */
public final class StatusTable {
    private static final int DATABASES_SHOWN = 10;

    private StatusTable() {}

    /**
     * Renders the whole status screen.
     *
     * @param hints adapts the suggested commands in a message; names, paths and failure domains do not pass through it
     */
    public static String of(
            ClusterStatus status, boolean wide, Instant now, Colours colours, Function<CharSequence, String> hints) {
        StringBuilder text = new StringBuilder();
        text.append(headline(status, colours)).append('\n');
        text.append(members(status, wide, now, hints));
        text.append(leaderPreference(status));
        text.append(databases(status.databases(), status.sqlRoom(), wide));
        text.append(continuousBackup(status.continuousBackup()));
        if (!wide) {
            status.members().stream()
                    .filter(member -> !member.isHealthy())
                    .forEach(member -> text.append(member.name())
                            .append(": ")
                            .append(hints.apply(Advice.received(member.message(), status.steps())))
                            .append('\n'));
        }
        for (ClusterStatus.Warning warning : status.warnings()) {
            text.append(colours.yellow("WARNING: " + warning.code() + ": "))
                    .append(hints.apply(warning.advice()))
                    .append('\n');
        }
        if (status.degraded() != null) {
            text.append(colours.red("DEGRADED: "))
                    .append(hints.apply(Advice.received(status.degraded(), status.steps())))
                    .append('\n');
        }
        return text.toString();
    }

    /**
     * Renders the summary above the member table: cluster ID, high availability, revision, database size, last backup
     * and alarms. It takes one line if it fits, otherwise two.
     */
    private static String headline(ClusterStatus status, Colours colours) {
        String first = "CLUSTER " + LeafIdentity.shortId(status.clusterId()) + "   ";
        String second = "revision " + status.revision() + "   db " + Sizes.format(status.dbSizeBytes()) + " of "
                + Sizes.format(status.quotaBytes())
                + lastBackup(status.backup());
        String alarms = status.alarms().isEmpty() ? "" : "ALARM " + String.join(", ", status.alarms());
        int width = first.length()
                + highAvailability(status, Colours.OFF).length()
                + 3
                + second.length()
                + (alarms.isEmpty() ? 0 : 3 + alarms.length());
        return first
                + highAvailability(status, colours)
                + (width <= TextTable.WIDTH ? "   " : "\n")
                + second
                + (alarms.isEmpty() ? "" : "   " + colours.red(alarms));
    }

    /**
     * Returns the age of the last scheduled backup for the status summary, and says if the schedule is off. Returns an
     * empty string for a new cluster, whose first scheduled backup runs after a few minutes.
     */
    private static String lastBackup(@Nullable BackupStatus backup) {
        if (backup == null) {
            return "";
        }
        return (backup.age() == null ? "" : "   last backup " + backup.age() + " ago")
                + (Boolean.FALSE.equals(backup.scheduled()) ? "   scheduled backups off" : "");
    }

    /**
     * Returns a line with the times that the continuous backup can restore, or an empty string if that backup is off.
     */
    private static String continuousBackup(@Nullable ContinuousStatus backup) {
        if (backup == null) {
            return "";
        }
        String restorable = backup.earliest() == null || backup.latest() == null
                ? "no base backup yet"
                : "restorable from " + RecoveryTime.format(Instant.parse(backup.earliest())) + ", last change "
                        + RecoveryTime.format(Instant.parse(backup.latest()));
        ContinuousStatus.Drill drill = backup.drill();
        String proven = drill == null
                ? ""
                : drill.proven() == null
                        ? ", not proven yet"
                        : ", proven " + RecoveryTime.format(Instant.parse(drill.proven()));
        return "continuous backup to " + backup.target() + " by " + backup.node() + ": " + restorable + proven
                + (backup.timeline() > 1 ? " (timeline " + backup.timeline() + ")" : "") + "\n";
    }

    private static String highAvailability(ClusterStatus status, Colours colours) {
        int tolerance = status.faultTolerance();
        if (status.ha()) {
            return colours.green("HA yes") + ", tolerates " + tolerance + (tolerance == 1 ? " failure" : " failures");
        }
        return colours.yellow("HA no") + " (" + whyNotHighlyAvailable(status) + ")";
    }

    /**
     * Returns a phrase that explains why the cluster is not highly available, such as "2 voters tolerate 0 failures".
     */
    public static String whyNotHighlyAvailable(ClusterStatus status) {
        ClusterStatus.Quorum quorum = status.quorum();
        int voters = quorum.voters();
        if (status.members().size() == 1) {
            return "1 node, tolerates 0 failures";
        }
        if (quorum.healthy() < voters) {
            return quorum.healthy() + " of " + voters + " voters" + (quorum.healthy() == 1 ? " responds" : " respond")
                    + ", tolerates 0 failures";
        }
        if (voters > 2
                && !status.hasNoLeader()
                && status.members().stream().anyMatch(one -> one.isVoter() && one.state() == MemberState.DEGRADED)) {
            return "not all of " + voters + " voters can serve, tolerates 0 failures";
        }
        if (voters > 2) {
            return status.hasNoLeader()
                    ? "no leader, tolerates 0 failures"
                    : "not all of " + voters + " voters have caught up, tolerates 0 failures";
        }
        return voters + (voters == 1 ? " voter tolerates" : " voters tolerate") + " 0 failures";
    }

    /**
     * Returns lines that name the leader domain and, in a cluster with an arbiter, the endpoints for clients. In both
     * cases a line says which failures the cluster tolerates. Returns an empty string if the cluster has no leader
     * preference.
     */
    public static String leaderPreference(ClusterStatus status) {
        List<MemberStatus> members = status.members();
        if (members.stream().allMatch(member -> member.leaderPreference() == null)) {
            return "";
        }
        StringBuilder text = new StringBuilder(tolerated(status));
        members.stream()
                .filter(MemberStatus::isPreferred)
                .findFirst()
                .ifPresent(member -> text.append("leader domain: " + member.failureDomain() + "\n"));
        List<String> endpoints = members.stream()
                .filter(member -> !member.isArbiter())
                .flatMap(member -> member.clientUrls().stream().limit(1))
                .toList();
        if (!endpoints.isEmpty() && members.stream().anyMatch(MemberStatus::isArbiter)) {
            text.append("client endpoints: " + String.join(",", endpoints) + "\n");
        }
        return text.toString();
    }

    /** Returns a line with the voters that may fail, and the failure domains whose loss would cost the quorum. */
    private static String tolerated(ClusterStatus status) {
        if (!status.ha()) {
            return ""; // the summary line already explains why the cluster is not highly available
        }
        List<MemberStatus> voters = status.members().stream()
                .filter(member -> member.isVoter() && member.state() != MemberState.DOWN)
                .toList();
        TreeMap<String, Integer> byDomain = new TreeMap<>();
        voters.forEach(voter -> byDomain.merge(Objects.requireNonNullElse(voter.failureDomain(), ""), 1, Integer::sum));
        boolean allKnown = byDomain.remove("") == null;
        byDomain.values().removeIf(count -> count <= status.faultTolerance());
        String domains = byDomain.isEmpty()
                ? allKnown ? ", or of any one failure domain" : ""
                : ", but not of the failure domain " + String.join(" or ", byDomain.keySet());
        return "tolerates the loss of any " + status.faultTolerance() + " of "
                + String.join(", ", voters.stream().map(MemberStatus::name).toList()) + domains + "\n";
    }

    /** Returns the advice on how to reach high availability, to print after {@link #whyNotHighlyAvailable}. */
    public static String availabilityAdvice(ClusterStatus status, String statusCommand) {
        boolean tooFew = status.quorum().voters() < 3
                && status.quorum().healthy() == status.quorum().voters();
        return tooFew ? "Add one more node." : "See: " + statusCommand;
    }

    private static String members(
            ClusterStatus status, boolean wide, Instant now, Function<CharSequence, String> hints) {
        boolean mixed = status.members().stream()
                        .map(MemberStatus::version)
                        .filter(Objects::nonNull)
                        .distinct()
                        .count()
                > 1;
        TextTable table = wide
                ? new TextTable(
                        "ID", "NODE", "ROLE", "STATE", "ADDRESS", "CLIENT", "ADMIN", "VERSION", "LAG", "DB", "CERT",
                        "DOMAIN", "WEIGHT", "MESSAGE")
                : mixed
                        ? new TextTable("NODE", "ROLE", "STATE", "ADDRESS", "LAG", "DB", "CERT", "VERSION")
                        : new TextTable("NODE", "ROLE", "STATE", "ADDRESS", "LAG", "DB", "CERT");
        for (MemberStatus member : status.members()) {
            String name = member.name() + (member.leader() ? " *" : "");
            String role = member.roleText()
                    + (member.leader() ? " (leader)" : "")
                    + (Boolean.TRUE.equals(member.draining()) ? " (draining)" : "");
            String lag = orUnknown(member.lagEntries());
            String database = member.dbSizeBytes() == null ? "?" : Sizes.format(member.dbSizeBytes());
            String certificate = certificate(member, now);
            String version = orUnknown(member.version());
            if (wide) {
                table.row(
                        member.id(),
                        name,
                        role,
                        state(member),
                        member.peerAddress(),
                        member.clientUrlsText(),
                        member.adminAddress() == null ? "-" : member.adminAddress(),
                        version,
                        lag,
                        database,
                        certificate,
                        member.failureDomain() == null || member.failureDomain().isEmpty()
                                ? "-"
                                : member.failureDomain(),
                        orUnknown(member.weight()),
                        hints.apply(Advice.received(member.message(), status.steps())));
            } else {
                List<String> cells = new ArrayList<>(
                        List.of(name, role, state(member), member.peerAddress(), lag, database, certificate));
                if (mixed) {
                    cells.add(version);
                }
                table.row(cells.toArray(String[]::new));
            }
        }
        return table.toString();
    }

    /**
     * Renders the table of SQL databases. With more than ten databases and without {@code wide}, it lists only the
     * unhealthy ones and a total row. If an SQL storage quota is set, the total row always appears and shows the quota.
     */
    private static String databases(
            @Nullable List<DatabaseSummary> databases, @Nullable SqlQuotaUsage quotaUsage, boolean wide) {
        if (databases == null) {
            return "";
        }
        boolean all = wide || databases.size() <= DATABASES_SHOWN;
        TextTable table = new TextTable("SQL DATABASE", "SIZE", "LAG", "STATE");
        for (DatabaseSummary database : databases) {
            if (all || !database.isHealthy()) {
                table.row(
                        database.name(),
                        Sizes.format(database.sizeBytes()),
                        String.valueOf(database.lagEntries()),
                        database.state() + (database.isHealthy() ? "" : ": " + database.message()));
            }
        }
        if (quotaUsage != null) {
            table.row(
                    databases.size() + " total",
                    Sizes.format(quotaUsage.usedBytes()) + " of " + Sizes.format(quotaUsage.quotaBytes()),
                    "",
                    "");
        } else if (!all) {
            long bytes =
                    databases.stream().mapToLong(DatabaseSummary::sizeBytes).sum();
            table.row(databases.size() + " total", Sizes.format(bytes), "", "");
        }
        return "\n" + table;
    }

    private static String state(MemberStatus member) {
        Long down = member.downMillis();
        return member.state().text()
                + (down == null
                        ? ""
                        : " " + DurationText.format(Duration.ofMillis(down)).replace(" ", ""));
    }

    private static String orUnknown(@Nullable Object value) {
        return value == null ? "?" : String.valueOf(value);
    }

    private static String certificate(MemberStatus member, Instant now) {
        if (member.certNotAfter() == null) {
            return member.adminAddress() == null && member.isHealthy() ? "-" : "?";
        }
        Duration left = Duration.between(now, Instant.parse(member.certNotAfter()));
        return left.isNegative() ? "expired" : DurationText.format(left);
    }
}
