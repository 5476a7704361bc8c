package io.quorlite.node.internal.observe.activity;

import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.datastore.internal.DiskStatus;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.PeerCounts;
import io.quorlite.node.internal.data.backup.BackupState;
import io.quorlite.node.internal.observe.activity.Event.Kind;
import io.quorlite.replication.Member;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's state as seen by one node at one moment. Events are derived by comparing two consecutive views. Pure
 * except for {@link #read}.
 *
 * @param leaderId 0 if no leader is known
 * @param members the members by ID
 * @param certificateEnd the expiry time of this node's certificate; null for a node without TLS
 * @param authorities the trusted CAs
 * @param backups the state of the cluster's scheduled backups
 */
record ClusterView(
        long selfId,
        long leaderId,
        long term,
        Map<Long, MemberState> members,
        DiskStatus.Room room,
        List<String> alarms,
        @Nullable Instant certificateEnd,
        Set<String> authorities,
        BackupState backups) {
    /** Whether this node has a connection to a member. */
    enum Contact {
        NONE_YET,
        THERE,
        LOST
    }

    record MemberState(String name, boolean votes, Contact contact) {}

    /**
     * Reads the current view from the store.
     *
     * @param before the members in the previous view, by ID; empty on the first call
     */
    static ClusterView read(
            MemberStore store,
            Map<Long, MemberState> before,
            @Nullable Instant certificateEnd,
            Set<String> authorities) {
        DatastoreStatus status = store.status();
        Set<Long> connectedIds = new HashSet<>();
        for (PeerCounts peer : store.counts().replication().peers()) {
            if (peer.connected()) {
                connectedIds.add(peer.memberId());
            }
        }
        long self = status.replication().memberId();
        Map<Long, MemberState> members = new TreeMap<>();
        for (Member member : store.membership().all()) {
            MemberState last = before.get(member.id());
            boolean connected = member.id() == self || connectedIds.contains(member.id());
            members.put(member.id(), new MemberState(member.name(), !member.learner(), contact(last, connected)));
        }
        return new ClusterView(
                self,
                status.replication().leaderId(),
                status.replication().term(),
                members,
                store.disk().room(),
                status.alarms(),
                certificateEnd,
                authorities,
                BackupState.of(store.system().get(BackupState.RECORD)));
    }

    static Contact contact(@Nullable MemberState last, boolean connected) {
        if (connected) {
            return Contact.THERE;
        }
        return last == null || last.contact() == Contact.NONE_YET ? Contact.NONE_YET : Contact.LOST;
    }

    /**
     * A change between two cluster views. It becomes an {@link Event} once it has a timestamp and a sampling step
     * number.
     *
     * @param facts the values in {@code text} as structured log fields
     */
    record Change(Kind kind, String text, Map<String, Object> facts) {}

    /** Returns the cluster changes since the view {@code before}, in the order in which they are logged. */
    List<Change> since(ClusterView before) {
        List<Change> changes = new ArrayList<>();
        members(before, changes);
        leader(before, changes);
        certificates(before, changes);
        backups(before, changes);
        diskAndAlarms(before, changes);
        return changes;
    }

    private void members(ClusterView before, List<Change> changes) {
        before.members.forEach((id, last) -> {
            if (!members.containsKey(id)) {
                changes.add(new Change(
                        Kind.MEMBER, last.name() + " was removed from the cluster", Map.of("member", last.name())));
            }
        });
        members.forEach((id, now) -> {
            MemberState last = before.members.get(id);
            if (last == null) {
                changes.add(new Change(
                        Kind.MEMBER,
                        now.name() + " joined" + (now.votes() ? " as a voter" : ""),
                        Map.of("member", now.name(), "votes", now.votes())));
                return;
            }
            if (last.contact() != Contact.LOST && now.contact() == Contact.LOST) {
                changes.add(new Change(
                        Kind.LOST,
                        now.name() + " is unreachable: the connection was lost",
                        Map.of("member", now.name())));
            } else if (last.contact() == Contact.LOST && now.contact() == Contact.THERE) {
                changes.add(new Change(Kind.BACK, now.name() + " is reachable again", Map.of("member", now.name())));
            }
            if (last.votes() != now.votes()) {
                changes.add(new Change(
                        Kind.MEMBER,
                        now.name() + (now.votes() ? " was promoted to voter" : " was demoted to non-voter"),
                        Map.of("member", now.name(), "votes", now.votes())));
            }
        });
    }

    private void leader(ClusterView before, List<Change> changes) {
        if (leaderId == 0) {
            if (before.leaderId != 0) {
                changes.add(new Change(
                        Kind.TROUBLE,
                        "no leader: writes are unavailable until a leader is elected",
                        Map.of("term", term)));
            }
        } else if (leaderId != before.leaderId || term != before.term) {
            MemberState leader = members.get(leaderId);
            String name = leader == null ? Long.toHexString(leaderId) : leader.name();
            changes.add(new Change(
                    Kind.LEADER, name + " was elected leader in term " + term, Map.of("leader", name, "term", term)));
        }
    }

    private void certificates(ClusterView before, List<Change> changes) {
        if (certificateEnd != null && !certificateEnd.equals(before.certificateEnd)) {
            changes.add(new Change(
                    Kind.CERTIFICATE,
                    "this node has a new certificate, valid until " + day(certificateEnd),
                    Map.of("notAfter", certificateEnd)));
        }
        if (!before.authorities.isEmpty() && !authorities.equals(before.authorities)) {
            boolean more = authorities.size() > before.authorities.size();
            changes.add(new Change(
                    Kind.CERTIFICATE,
                    more ? "a CA was added to the trusted CAs" : "a CA was removed from the trusted CAs",
                    Map.of()));
        }
    }

    private void backups(ClusterView before, List<Change> changes) {
        BackupState.Made made = backups.last();
        if (made != null && !made.equals(before.backups.last())) {
            changes.add(new Change(
                    Kind.BACKUP,
                    made.node() + " created a backup at revision " + made.revision(),
                    Map.of("member", made.node(), "revision", made.revision())));
        }
        BackupState.Failure failure = backups.failure();
        if (failure != null && !failure.equals(before.backups.failure())) {
            changes.add(new Change(
                    Kind.TROUBLE,
                    "automatic backup failed on " + failure.node() + ": " + failure.problem(),
                    Map.of("member", failure.node())));
        }
    }

    private static String day(Instant time) {
        return time.toString().substring(0, "2030-01-01".length());
    }

    private void diskAndAlarms(ClusterView before, List<Change> changes) {
        if (room != before.room) {
            Map<String, Object> logFields = Map.of("diskRoom", room.name().toLowerCase(Locale.ROOT));
            switch (room) {
                case ENOUGH ->
                    changes.add(new Change(Kind.MENDED, "this node has enough free disk space again", logFields));
                case SCARCE -> changes.add(new Change(Kind.TROUBLE, "this node is low on disk space", logFields));
                case FULL, NONE -> changes.add(new Change(Kind.TROUBLE, "this node's disk is full", logFields));
            }
        }
        alarms.stream()
                .filter(alarm -> !before.alarms.contains(alarm))
                .forEach(alarm -> changes.add(
                        new Change(Kind.TROUBLE, "alarm " + alarm + " was raised", Map.of("alarm", alarm))));
        before.alarms.stream()
                .filter(alarm -> !alarms.contains(alarm))
                .forEach(alarm -> changes.add(
                        new Change(Kind.MENDED, "alarm " + alarm + " was cleared", Map.of("alarm", alarm))));
    }
}
