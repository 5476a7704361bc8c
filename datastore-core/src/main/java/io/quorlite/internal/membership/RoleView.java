package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.Role;
import io.quorlite.datastore.internal.RoleMember;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.ReplicationStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The leader's view of the members, combining the Raft configuration, replication progress and member attributes.
 * Thread-safe.
 */
public final class RoleView {
    /**
     * The minimum time without a response after which a member counts as offline. It is well above the election
     * timeout, so that a brief pause does not demote a voter. It is well below the timeout of callers that wait for an
     * offline voter to be replaced.
     */
    static final long OFFLINE_MILLIS_MIN = 3_000;

    /** The offline timeout in election timeouts, which applies if it exceeds {@link #OFFLINE_MILLIS_MIN}. */
    static final int OFFLINE_ELECTION_TIMEOUTS = 4;

    /** The maximum lag, in entries, at which a member counts as caught up. */
    static final long CAUGHT_UP_LAG_ENTRIES = 1_000;

    private final Replication replication;
    private final MemberRecords records;
    private final long offlineMillis;

    /**
     * By member id, the log index that a joining member must reach to count as caught up: the end of this leader's log
     * when it first saw the member.
     */
    private final ConcurrentHashMap<Long, Long> goals = new ConcurrentHashMap<>();

    public RoleView(Replication replication, MemberRecords records, long electionMillis) {
        this.replication = replication;
        this.records = records;
        this.offlineMillis = Math.max(OFFLINE_MILLIS_MIN, OFFLINE_ELECTION_TIMEOUTS * electionMillis);
    }

    long offlineMillis() {
        return offlineMillis;
    }

    /** Returns all members, sorted by id, or an empty list if this member is not the leader. */
    public List<RoleMember> members() {
        return members(offlineMillis);
    }

    /**
     * Returns the leader's view of all members, sorted by id, counting a member as online only if it responded within
     * the last {@code respondedWithinMillis} ms. Empty if this member is not the leader.
     */
    public List<RoleMember> members(long respondedWithinMillis) {
        List<Member> configured = replication.members();
        // Read the status after the member list, so that the status's last log index covers the entries that added
        // those members.
        ReplicationStatus status = replication.status();
        List<MemberProgress> progress = replication.progress();
        if (!status.isLeader() || progress.isEmpty()) {
            goals.clear();
            return List.of();
        }
        TreeMap<Long, RoleMember> members = new TreeMap<>();
        TreeMap<Long, MemberProgress> progressById = new TreeMap<>();
        progress.forEach(each -> progressById.put(each.memberId(), each));
        goals.keySet().retainAll(configured.stream().map(Member::id).toList());
        Set<Long> stalled = replication.stalledVoters();
        for (Member member : configured) {
            MemberProgress known =
                    progressById.getOrDefault(member.id(), new MemberProgress(member.id(), 0, Long.MAX_VALUE, false));
            members.put(
                    member.id(),
                    roleMember(member, known, status, respondedWithinMillis, stalled.contains(member.id())));
        }
        return new ArrayList<>(members.values());
    }

    /** Returns a member's name, or its id in hex if it is not in the Raft group. */
    public String nameOf(long memberId) {
        return replication.members().stream()
                .filter(member -> member.id() == memberId)
                .map(Member::name)
                .findFirst()
                .orElse(MemberRecords.hex(memberId));
    }

    private RoleMember roleMember(
            Member member,
            MemberProgress progress,
            ReplicationStatus status,
            long respondedWithinMillis,
            boolean stalled) {
        MemberAttributes attributes = records.of(member.id());
        boolean leader = member.id() == status.memberId();
        return new RoleMember(
                member.id(),
                member.learner() ? label(attributes) : Role.VOTER,
                attributes.wish(),
                leader,
                leader || progress.silentMillis() <= respondedWithinMillis,
                !stalled && (leader || hasCaughtUp(progress, attributes.joining(), status)),
                attributes.joining(),
                attributes.draining() || attributes.stopping(),
                attributes.failureDomain(),
                attributes.weight());
    }

    /**
     * Returns whether a member's log is close enough to the commit index for a promotion. A joining member must also
     * reach the index at which the leader's log ended when it first saw the member, because with a short log even an
     * empty member lags little.
     */
    private boolean hasCaughtUp(MemberProgress progress, boolean joining, ReplicationStatus status) {
        long goal = status.commitIndex() - CAUGHT_UP_LAG_ENTRIES;
        if (joining) {
            long atFirst = Math.max(status.commitIndex(), status.lastIndex());
            goal = Math.max(goal, goals.computeIfAbsent(progress.memberId(), id -> atFirst));
        } else {
            goals.remove(progress.memberId());
        }
        return progress.matchIndex() >= goal && !progress.copying();
    }

    private static Role label(MemberAttributes attributes) {
        return attributes.label() == Role.STANDBY ? Role.STANDBY : Role.SPARE;
    }
}
