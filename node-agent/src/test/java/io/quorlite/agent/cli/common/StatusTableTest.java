package io.quorlite.agent.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.DatabaseSummary;
import io.quorlite.node.internal.admin.api.MemberState;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.SqlQuotaUsage;
import io.quorlite.node.internal.data.backup.BackupStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the exact text of the status screen. */
class StatusTableTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private static final BackupStatus BACKUP = new BackupStatus(
            NOW.minusSeconds(7_300).toString(), 7_300L, "n2", "/b.db", 1L, 1L, 43_200L, null, false, null, true, null);

    private static MemberStatus voter(int number, boolean leader) {
        return voter(number, leader, "", null);
    }

    private static MemberStatus voter(int number, boolean leader, String domain, @Nullable String preference) {
        return new MemberStatus(
                "000000000000000" + number,
                "n" + number,
                "voter",
                leader,
                false,
                MemberState.HEALTHY,
                null,
                "10.0.0.1" + number + ":2380",
                List.of("https://10.0.0.1" + number + ":2379"),
                "10.0.0.1" + number + ":2382",
                "1.4.0",
                1_200_000_000L,
                1_100_000_000L,
                1_000L,
                0L,
                NOW.plus(Duration.ofDays(364)).toString(),
                domain,
                0,
                false,
                false,
                "Healthy with 2 known peers",
                null,
                null,
                preference);
    }

    private static MemberStatus down(int number) {
        return new MemberStatus(
                "000000000000000" + number,
                "n" + number,
                "voter",
                false,
                false,
                MemberState.DOWN,
                4_200L,
                "10.0.0.1" + number + ":2380",
                List.of(),
                "10.0.0.1" + number + ":2382",
                "1.4.0",
                null,
                null,
                null,
                null,
                null,
                "",
                0,
                false,
                false,
                "not reachable: connection refused",
                null,
                null,
                null);
    }

    private static ClusterStatus cluster(
            int tolerance,
            List<MemberStatus> members,
            List<ClusterStatus.Warning> warnings,
            @Nullable String degraded) {
        return cluster(tolerance, members, warnings, degraded, null);
    }

    private static ClusterStatus cluster(
            int tolerance,
            List<MemberStatus> members,
            List<ClusterStatus.Warning> warnings,
            @Nullable String degraded,
            @Nullable List<DatabaseSummary> databases) {
        return cluster(tolerance, members, warnings, degraded, databases, null);
    }

    private static ClusterStatus cluster(
            int tolerance,
            List<MemberStatus> members,
            List<ClusterStatus.Warning> warnings,
            @Nullable String degraded,
            @Nullable List<DatabaseSummary> databases,
            @Nullable SqlQuotaUsage sqlRoom) {
        int voters = members.size();
        int healthy = (int) members.stream().filter(MemberStatus::isHealthy).count();
        return new ClusterStatus(
                "node-agent/v1",
                "ClusterStatus",
                "c1f277aa00000000",
                tolerance > 0,
                tolerance,
                new ClusterStatus.Quorum(voters, healthy, voters / 2 + 1),
                "n1",
                7,
                48_213,
                1_200_000_000L,
                8_000_000_000L,
                members,
                List.of(),
                warnings,
                BACKUP,
                degraded,
                databases,
                "0.2",
                sqlRoom,
                null,
                null);
    }

    private static ClusterStatus withArbiterIn(String domain) {
        return cluster(
                1,
                List.of(
                        voter(1, true, "a", "preferred"),
                        voter(2, false, "b", null),
                        voter(3, false, domain, "arbiter")),
                List.of(),
                null);
    }

    @Test
    void leavesArbiterOutOfClientEndpoints() {
        assertThat(StatusTable.of(withArbiterIn("c"), true, NOW, Colours.OFF, CharSequence::toString))
                .containsPattern("n3 +arbiter")
                .contains("leader domain: a\n", "client endpoints: https://10.0.0.11:2379,https://10.0.0.12:2379\n")
                .doesNotContain("10.0.0.13:2379");
    }

    @Test
    void saysWhetherLossOfAFailureDomainIsTolerated() {
        assertThat(StatusTable.leaderPreference(withArbiterIn("c")))
                .startsWith("tolerates the loss of any 1 of n1, n2, n3, or of any one failure domain\n");
        assertThat(StatusTable.leaderPreference(withArbiterIn("b")))
                .startsWith("tolerates the loss of any 1 of n1, n2, n3, but not of the failure domain b\n");
        assertThat(StatusTable.leaderPreference(withArbiterIn("")))
                .startsWith("tolerates the loss of any 1 of n1, n2, n3\n");
    }

    @Test
    void showsDownMemberWithRemedy() {
        ClusterStatus cluster = cluster(
                0,
                List.of(voter(1, true), voter(2, false), down(3)),
                List.of(),
                "losing one more node stops writes. Start n3, or replace it: node-agent remove-node n3");

        assertThat(StatusTable.of(cluster, false, NOW, Colours.OFF, CharSequence::toString))
                .isEqualTo("""
                CLUSTER c1f2-77aa   HA no (2 of 3 voters respond, tolerates 0 failures)
                revision 48213   db 1.2 GB of 8.0 GB   last backup 2 h ago
                NODE  ROLE            STATE    ADDRESS         LAG  DB      CERT
                n1 *  voter (leader)  healthy  10.0.0.11:2380  0    1.2 GB  364 d
                n2    voter           healthy  10.0.0.12:2380  0    1.2 GB  364 d
                n3    voter           down 4s  10.0.0.13:2380  ?    ?       ?
                n3: not reachable: connection refused
                DEGRADED: losing one more node stops writes. Start n3, or replace it: node-agent remove-node n3
                """);
    }

    @Test
    void listsOnlyUnhealthyDatabasesIfThereAreMany() {
        List<DatabaseSummary> databases = new ArrayList<>();
        databases.add(new DatabaseSummary("app", 2_000_000, 3, "healthy", ""));
        databases.add(new DatabaseSummary("other", 8_192, 0, "degraded", "n2 needs a snapshot from another node"));
        List<MemberStatus> members = List.of(voter(1, true));

        assertThat(StatusTable.of(
                        cluster(0, members, List.of(), null, databases),
                        false,
                        NOW,
                        Colours.OFF,
                        CharSequence::toString))
                .endsWith("""

                        SQL DATABASE  SIZE    LAG  STATE
                        app           2.0 MB  3    healthy
                        other         8 kB    0    degraded: n2 needs a snapshot from another node
                        """);

        for (int i = 0; i < 10; i++) {
            databases.add(new DatabaseSummary("more" + i, 8_192, 0, "healthy", ""));
        }
        assertThat(StatusTable.of(
                        cluster(0, members, List.of(), null, databases),
                        false,
                        NOW,
                        Colours.OFF,
                        CharSequence::toString))
                .contains("other ", "12 total")
                .doesNotContain("more1", "app");
    }

    @Test
    void showsSqlQuotaUsage() {
        List<DatabaseSummary> databases = List.of(new DatabaseSummary("app", 2_000_000, 0, "healthy", ""));
        SqlQuotaUsage room = new SqlQuotaUsage(1_900_000, 5_000_000);

        assertThat(StatusTable.of(
                        cluster(0, List.of(voter(1, true)), List.of(), null, databases, room),
                        false,
                        NOW,
                        Colours.OFF,
                        CharSequence::toString))
                .endsWith("""

                        SQL DATABASE  SIZE              LAG  STATE
                        app           2.0 MB            0    healthy
                        1 total       1.9 MB of 5.0 MB
                        """);
    }

    @Test
    void showsThatTwoNodesAreNotHighlyAvailable() {
        ClusterStatus cluster = cluster(
                0,
                List.of(voter(1, true), voter(2, false)),
                List.of(new ClusterStatus.Warning("W-TWO-VOTERS", "2 voters tolerate 0 failures: …")),
                null);

        assertThat(StatusTable.of(cluster, false, NOW, Colours.OFF, CharSequence::toString))
                .startsWith("CLUSTER c1f2-77aa   HA no (2 voters tolerate 0 failures)\nrevision")
                .endsWith("WARNING: W-TWO-VOTERS: 2 voters tolerate 0 failures: …\n");
    }

    @Test
    void wrapsLongLastColumn() {
        TextTable table = new TextTable("ID", "DESCRIPTION")
                .row("k3x9q2", "word ".repeat(30).strip());

        assertThat(table.toString().lines().toList()).hasSize(4).allMatch(line -> line.length() <= 80);
        assertThat(table.toString()).contains("\n        word word");
    }

    @Test
    void colouredOutputHasSameTextAsPlainOutput() {
        ClusterStatus cluster = cluster(1, List.of(voter(1, true)), List.of(), "words");

        String coloured = StatusTable.of(cluster, false, NOW, new Colours(true), CharSequence::toString);

        assertThat(coloured).contains("\u001b[31;1mDEGRADED: \u001b[0mwords");
        assertThat(coloured.replaceAll("\u001b\\[[0-9;]*m", ""))
                .isEqualTo(StatusTable.of(cluster, false, NOW, Colours.OFF, CharSequence::toString));
    }

    @Test
    void adaptsCommandsOnlyInMessages() {
        ClusterStatus cluster = cluster(
                0,
                List.of(voter(1, true, "rack a", "preferred"), down(2)),
                List.of(new ClusterStatus.Warning("W-TEST", "slow disk")),
                "no quorum");

        assertThat(StatusTable.of(
                        cluster,
                        false,
                        NOW,
                        Colours.OFF,
                        text -> text.toString().toUpperCase(Locale.ROOT)))
                .contains("leader domain: rack a", "n2: NOT REACHABLE", "W-TEST: SLOW DISK", "DEGRADED: NO QUORUM");
    }

    @Test
    void tableEscapesControlCharactersOfStoredText() {
        assertThat(new TextTable("DESCRIPTION").row("a\033[2J\n\\x00é\233").toString())
                .isEqualTo("DESCRIPTION\na\\x1b[2J\\x0a\\x00é\\xc2\\x9b\n");
    }
}
