package io.quorlite.agent.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.activity.View.Contact;
import io.quorlite.agent.activity.View.Seen;
import io.quorlite.agent.backup.BackupState;
import io.quorlite.disk.DiskStatus.Room;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ViewTest {
    private static final Instant END = Instant.parse("2030-01-01T10:00:00Z");
    private static final Seen N1 = new Seen("n1", true, Contact.THERE);
    private static final Seen N2 = new Seen("n2", true, Contact.THERE);
    private static final Seen N3 = new Seen("n3", true, Contact.THERE);

    private static View view(long leader, long term, Seen... members) {
        Map<Long, Seen> byId = new TreeMap<>();
        for (Seen member : members) {
            byId.put((long) member.name().charAt(1) - '0', member);
        }
        return new View(1, leader, term, byId, Room.ENOUGH, List.of(), END, Set.of("a"), BackupState.NONE);
    }

    private static List<String> told(View before, View now) {
        return now.since(before).stream().map(View.Change::text).toList();
    }

    @Test
    void reportsNoEventsForUnchangedView() {
        assertThat(told(view(1, 1, N1, N2), view(1, 1, N1, N2))).isEmpty();
    }

    @Test
    void reportsLeaderLossAndElection() {
        View before = view(3, 1, N1, N2, N3);
        View without = view(0, 1, N1, N2, new Seen("n3", true, View.contact(N3, false)));
        View elected = view(2, 2, N1, N2, new Seen("n3", true, Contact.LOST));

        assertThat(told(before, without))
                .containsExactly(
                        "n3 is unreachable: the connection was lost",
                        "no leader: writes are unavailable until a leader is elected");
        assertThat(told(without, elected)).containsExactly("n2 was elected leader in term 2");
        assertThat(told(elected, view(2, 2, N1, N2, N3))).containsExactly("n3 is reachable again");
        assertThat(told(before, view(3, 3, N1, N2, N3)))
                .as("an election between two looks")
                .containsExactly("n3 was elected leader in term 3");
    }

    @Test
    void joiningMemberIsNotReportedLostBeforeFirstContact() {
        Seen joining = new Seen("n3", false, View.contact(null, false));

        assertThat(told(view(1, 1, N1, N2), view(1, 1, N1, N2, joining))).containsExactly("n3 joined");
        assertThat(View.contact(joining, false)).isEqualTo(Contact.NONE_YET);
        assertThat(told(view(1, 1, N1, N2, joining), view(1, 1, N1, N2, N3))).containsExactly("n3 was promoted to voter");
        assertThat(told(view(1, 1, N1, N2, N3), view(1, 1, N1, N2))).containsExactly("n3 was removed from the cluster");
    }

    @Test
    void reportsCertificateBackupDiskAndAlarmChanges() {
        View before = view(1, 1, N1);
        BackupState made =
                new BackupState(new BackupState.Made("1", "n1", "file", 4096, 12, 1_000, 60_000), null, null);
        View now = new View(
                1,
                1,
                1,
                before.members(),
                Room.FULL,
                List.of("NOSPACE"),
                END.plusSeconds(86_400),
                Set.of("a", "b"),
                made);

        assertThat(told(before, now))
                .containsExactly(
                        "this node has a new certificate, valid until 2030-01-02",
                        "a CA was added to the trusted CAs",
                        "n1 created a backup at revision 12",
                        "this node's disk is full",
                        "alarm NOSPACE was raised");
        assertThat(told(now, before)).contains("this node has enough free disk space again", "alarm NOSPACE was cleared");
    }
}
