package io.quorlite.node.internal.observe.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.DiskStatus.Room;
import io.quorlite.node.internal.data.backup.BackupState;
import io.quorlite.node.internal.observe.activity.ClusterView.Contact;
import io.quorlite.node.internal.observe.activity.ClusterView.MemberState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterViewTest {
    private static final Instant END = Instant.parse("2030-01-01T10:00:00Z");
    private static final MemberState N1 = new MemberState("n1", true, Contact.THERE);
    private static final MemberState N2 = new MemberState("n2", true, Contact.THERE);
    private static final MemberState N3 = new MemberState("n3", true, Contact.THERE);

    private static ClusterView view(long leader, long term, MemberState... members) {
        Map<Long, MemberState> byId = new TreeMap<>();
        for (MemberState member : members) {
            byId.put((long) member.name().charAt(1) - '0', member);
        }
        return new ClusterView(1, leader, term, byId, Room.ENOUGH, List.of(), END, Set.of("a"), BackupState.NONE);
    }

    private static List<String> eventTexts(ClusterView before, ClusterView now) {
        return now.since(before).stream().map(ClusterView.Change::text).toList();
    }

    @Test
    void reportsNoEventsForUnchangedView() {
        assertThat(eventTexts(view(1, 1, N1, N2), view(1, 1, N1, N2))).isEmpty();
    }

    @Test
    void reportsLeaderLossAndElection() {
        ClusterView before = view(3, 1, N1, N2, N3);
        ClusterView without = view(0, 1, N1, N2, new MemberState("n3", true, ClusterView.contact(N3, false)));
        ClusterView elected = view(2, 2, N1, N2, new MemberState("n3", true, Contact.LOST));

        assertThat(eventTexts(before, without))
                .containsExactly(
                        "n3 is unreachable: the connection was lost",
                        "no leader: writes are unavailable until a leader is elected");
        assertThat(eventTexts(without, elected)).containsExactly("n2 was elected leader in term 2");
        assertThat(eventTexts(elected, view(2, 2, N1, N2, N3))).containsExactly("n3 is reachable again");
        assertThat(eventTexts(before, view(3, 3, N1, N2, N3)))
                .as("an election between two looks")
                .containsExactly("n3 was elected leader in term 3");
    }

    @Test
    void joiningMemberIsNotReportedLostBeforeFirstContact() {
        MemberState joining = new MemberState("n3", false, ClusterView.contact(null, false));

        assertThat(eventTexts(view(1, 1, N1, N2), view(1, 1, N1, N2, joining))).containsExactly("n3 joined");
        assertThat(ClusterView.contact(joining, false)).isEqualTo(Contact.NONE_YET);
        assertThat(eventTexts(view(1, 1, N1, N2, joining), view(1, 1, N1, N2, N3)))
                .containsExactly("n3 was promoted to voter");
        assertThat(eventTexts(view(1, 1, N1, N2, N3), view(1, 1, N1, N2)))
                .containsExactly("n3 was removed from the cluster");
    }

    @Test
    void reportsCertificateBackupDiskAndAlarmChanges() {
        ClusterView before = view(1, 1, N1);
        BackupState made =
                new BackupState(new BackupState.Made("1", "n1", "file", 4096, 12, 1_000, 60_000), null, null);
        ClusterView now = new ClusterView(
                1,
                1,
                1,
                before.members(),
                Room.FULL,
                List.of("NOSPACE"),
                END.plusSeconds(86_400),
                Set.of("a", "b"),
                made);

        assertThat(eventTexts(before, now))
                .containsExactly(
                        "this node has a new certificate, valid until 2030-01-02",
                        "a CA was added to the trusted CAs",
                        "n1 created a backup at revision 12",
                        "this node's disk is full",
                        "alarm NOSPACE was raised");
        assertThat(eventTexts(now, before))
                .contains("this node has enough free disk space again", "alarm NOSPACE was cleared");
    }
}
