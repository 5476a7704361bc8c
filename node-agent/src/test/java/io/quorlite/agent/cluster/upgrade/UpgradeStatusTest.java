package io.quorlite.agent.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.members.Release;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.data.backup.BackupStatus;
import io.quorlite.node.internal.host.sysinfo.Finding;
import io.quorlite.node.internal.host.sysinfo.Finding.Verdict;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the status and checks reported before, during and after an upgrade. */
class UpgradeStatusTest {
    private static final String OLD = "0.6.0";
    private static final String NEW = "0.7.0";

    /** Builds a cluster status as nodes return it. */
    private static ClusterStatus cluster(@Nullable String clusterVersion, String... versions) {
        List<String> members = new ArrayList<>();
        for (int i = 0; i < versions.length; i++) {
            members.add("{\"id\":\"" + i + "\",\"name\":\"n" + (i + 1) + "\",\"role\":\"voter\",\"state\":\"healthy\","
                    + "\"peerAddress\":\"10.0.0." + i + ":2380\",\"message\":\"\",\"version\":\"" + versions[i]
                    + "\"}");
        }
        return Json.read(
                "{\"members\":[" + String.join(",", members) + "],\"warnings\":[],\"alarms\":[]"
                        + (clusterVersion == null ? "" : ",\"clusterVersion\":\"" + clusterVersion + "\"") + "}",
                ClusterStatus.class);
    }

    private static ClusterStatus changed(ClusterStatus status, String from, String to) {
        return Json.read(Json.write(status).replace(from, to), ClusterStatus.class);
    }

    @Test
    void suggestsNextCommand() {
        assertThat(UpgradeStatus.of(cluster("0.6", OLD, OLD, OLD), OLD).state()).isEqualTo(UpgradeStatus.State.DONE);
        assertThat(UpgradeStatus.of(cluster("0.6", OLD, OLD, OLD), NEW).next()).isEqualTo("upgrade check");
        UpgradeStatus half = UpgradeStatus.of(cluster("0.6", NEW, OLD, OLD), NEW);
        assertThat(half.next()).isEqualTo("upgrade run");
        assertThat(half.text()).startsWith("Still to be upgraded: n2, n3.");
        ClusterStatus silent = changed(cluster("0.6", NEW, OLD, NEW), ",\"version\":\"" + OLD + "\"", "");
        assertThat(UpgradeStatus.of(silent, NEW).text()).startsWith("Still to be upgraded: n2.");
        assertThat(UpgradeStatus.of(cluster("0.6", NEW, NEW, NEW), OLD).next()).isEqualTo("upgrade finalize");
        assertThat(UpgradeStatus.of(cluster("0.7", NEW, NEW, "0.7.1"), NEW).next())
                .isEmpty();
    }

    @Test
    void suggestsFinishingThePreviousUpgradeBeforeTheNextOne() {
        UpgradeStatus unfinalized = UpgradeStatus.of(cluster("0.7", "0.8.0", "0.8.0", "0.8.0"), "0.9.0");

        assertThat(unfinalized.state()).isEqualTo(UpgradeStatus.State.TO_FINALIZE);
        assertThat(unfinalized.text()).startsWith("All nodes run version 0.8, but the cluster version is still 0.7.");
        assertThat(UpgradeStatus.of(cluster("0.7", "0.8.0", "0.7.0", "0.8.0"), "0.9.0")
                        .text())
                .startsWith("Still to be upgraded: n2.");
    }

    @Test
    void waitsForJoiningLaggingOrUnreachableMember() {
        ClusterStatus well = cluster("0.6", OLD, OLD);
        assertThat(Readiness.obstacle(well, peer -> false)).isEmpty();
        assertThat(Readiness.obstacle(
                        changed(well, "\"n2\",\"role\":\"voter\"", "\"n2\",\"role\":\"joining\""), peer -> true))
                .contains("n2 is joining");
        assertThat(Readiness.obstacle(
                        changed(well, "\"name\":\"n2\"", "\"name\":\"n2\",\"lagEntries\":\"5000\""), peer -> true))
                .contains("n2 is lagging by 5000 log entries");
        ClusterStatus plain = changed(well, "healthy", "unknown");
        assertThat(Readiness.obstacle(plain, peer -> true)).isEmpty();
        assertThat(Readiness.obstacle(plain, peer -> !peer.startsWith("10.0.0.1")))
                .hasValueSatisfying(text -> assertThat(text).startsWith("n2 is down"));
    }

    private static String verdicts(ClusterStatus status, String program, long free) {
        UpgradeCheck.Host host = new UpgradeCheck.Host(
                program, 1L << 30, free, Map.of("a", "1", "gone", "1"), Map.of("a", "2", "new", "1"));
        return UpgradeCheck.findings(status, host, peer -> true).stream()
                .filter(finding -> finding.verdict() != Verdict.PASS)
                .map(Finding::name)
                .collect(Collectors.joining(", "));
    }

    @Test
    void checkReportsUpgradeObstacles() {
        ClusterStatus old = cluster("0.6", OLD, OLD, OLD);
        assertThat(verdicts(old, NEW, 1L << 40)).isEqualTo("settings");
        assertThat(verdicts(cluster(null, "0.1.0"), NEW, 1L << 40))
                .as("release 0.1 reports no cluster version")
                .startsWith("versions");
        assertThat(verdicts(old, "0.8.0", 1L << 29)).isEqualTo("versions, room, settings");
        ClusterStatus without = changed(
                cluster("0.7", NEW), "\"members\"", "\"backup\":" + Json.write(BackupStatus.NONE) + ",\"members\"");
        assertThat(verdicts(without, NEW, 1L << 40)).isEqualTo("last backup, settings");
    }

    private static ClusterStatus withManualBackup(long ageSeconds) {
        String backup = "\"backup\":{\"manual\":{\"node\":\"n1\",\"ageSeconds\":" + ageSeconds + "}}";
        return changed(cluster("0.7", NEW), "\"members\"", backup + ",\"members\"");
    }

    @Test
    void checkAcceptsARecentManualBackup() {
        assertThat(verdicts(withManualBackup(60), NEW, 1L << 40)).isEqualTo("settings");
        assertThat(verdicts(withManualBackup(27 * 3_600L), NEW, 1L << 40)).isEqualTo("last backup, settings");
    }

    @Test
    void rejectsSkippedVersionDowngradeAndFinalizedRollback() {
        NodeBinary old = NodeBinary.of(
                List.of("java", "-Dnode.agent.launcher=/old", "io.quorlite.agent.Main", "run"), List.of(), "/", OLD);
        Release first = new Release(0, 6);

        Requirements.requireCompatible(first, old, old.replacedBy(List.of("/new"), NEW, Map.of()));
        refused(
                () -> Requirements.requireCompatible(first, old, old.replacedBy(List.of("/new"), "0.8.0", Map.of())),
                "upgrade to version 0.7 first");
        refused(
                () -> Requirements.requireCompatible(first, old.replacedBy(List.of("/new"), NEW, Map.of()), old),
                "the node runs version 0.7.0");
        refused(() -> Requirements.requireNotFinalized(new Release(0, 7), old), "Cannot roll back");
        assertThat(Requirements.nothingToRollBack(first, old).kind()).isEqualTo(ErrorKind.VERSION_SKEW);
    }

    private static void refused(Runnable call, String words) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        AgentException.class,
                        refusal -> assertThat(refusal.kind()).isEqualTo(ErrorKind.VERSION_SKEW))
                .hasMessageContaining(words);
    }

    @Test
    void preservesArgumentsAndEnvironmentForRestart() {
        NodeBinary running = NodeBinary.of(
                List.of(
                        "/jdk/bin/java",
                        "-Xmx1g",
                        "-Dnode.agent.launcher=/old/bin/node-agent",
                        "-cp",
                        "x",
                        "io.quorlite.agent.Main",
                        "run",
                        "--name",
                        "n1"),
                List.of("HOME=/root", "NODE_AGENT_HEAP=2g", "JAVA_HOME=/jdk"),
                "/srv",
                OLD);
        assertThat(running.commandLine()).containsExactly("/old/bin/node-agent", "run", "--name", "n1");
        assertThat(running.environment()).isEqualTo(Map.of("NODE_AGENT_HEAP", "2g", "JAVA_HOME", "/jdk"));

        NodeBinary next = running.replacedBy(
                List.of("/new/bin/node-agent"), NEW, Map.of("PATH", "/bin", "NODE_AGENT_CACHE", "none"));
        assertThat(next.commandLine()).containsExactly("/new/bin/node-agent", "run", "--name", "n1");
        assertThat(next.environment()).isEqualTo(Map.of("NODE_AGENT_HEAP", "2g", "NODE_AGENT_CACHE", "none"));
        assertThat(Json.read(Json.write(running), NodeBinary.class)).isEqualTo(running);

        assertThatThrownBy(() -> NodeBinary.of(List.of("java", "com.example.Shop"), List.of(), "/", OLD))
                .hasMessageContaining("an application other than node-agent");
    }
}
