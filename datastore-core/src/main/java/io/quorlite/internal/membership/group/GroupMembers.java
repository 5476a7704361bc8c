package io.quorlite.internal.membership.group;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.MemberBelongings;
import io.quorlite.datastore.internal.MembershipControl;
import io.quorlite.datastore.internal.QuorumGuard;
import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.kv.read.LeaderRetries;
import io.quorlite.internal.membership.FormerMembers;
import io.quorlite.internal.membership.RoleView;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.ReplicationStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Implements {@link MembershipControl} on the Raft group. Thread-safe. */
final class GroupMembers implements MembershipControl {
    /**
     * The timeout of a membership change: long enough for a change that takes several Raft steps and first has to wait
     * for another change.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Replication replication;
    private final LeaderRetries retries;
    private final RoleView view;
    private final FormerMembers former;
    private final LeaderPreference preference;

    /**
     * Creates the membership API.
     *
     * @param retries retries membership changes; its timeout must be {@link #TIMEOUT}
     */
    GroupMembers(
            Replication replication,
            LeaderRetries retries,
            RoleView view,
            FormerMembers former,
            LeaderPreference preference) {
        this.replication = replication;
        this.retries = retries;
        this.view = view;
        this.former = former;
        this.preference = preference;
    }

    @Override
    public List<Member> all() {
        return replication.members();
    }

    @Override
    public List<Member> former() {
        return replication.formerMembers();
    }

    @Override
    public Optional<String> refusal(QuorumGuard.Action action, long memberId, Duration heardWithin) {
        return QuorumGuard.refusal(action, memberId, view.members(heardWithin.toMillis()), view::nameOf);
    }

    @Override
    public void clearWithMember(MemberBelongings belongings) {
        former.addCleanup(belongings);
    }

    @Override
    public void publishStatus(String topic, Supplier<CompletableFuture<byte[]>> status) {
        replication.publishStatus(topic, status);
    }

    @Override
    public CompletableFuture<byte[]> statusOf(long memberId, String topic) {
        return replication.statusOf(memberId, topic);
    }

    @Override
    public List<MemberProgress> progress() {
        return replication.progress();
    }

    @Override
    public Set<Long> arbiters() {
        return preference.arbiters();
    }

    @Override
    public CompletableFuture<Void> setArbiter(long memberId, boolean arbiter) {
        return preference.setArbiter(memberId, arbiter);
    }

    @Override
    public CompletableFuture<Void> setFailureDomain(long memberId, String domain) {
        return preference.setFailureDomain(memberId, domain);
    }

    @Override
    public String leaderDomain() {
        return preference.leaderDomain();
    }

    @Override
    public CompletableFuture<Void> setLeaderDomain(String domain) {
        return preference.setLeaderDomain(domain);
    }

    @Override
    public CompletableFuture<Void> addLearner(Member member) {
        return change(new MemberChange.AddLearner(member));
    }

    @Override
    public CompletableFuture<Void> promote(long memberId) {
        return change(new MemberChange.Promote(memberId));
    }

    @Override
    public CompletableFuture<Void> demote(long memberId) {
        return change(new MemberChange.Demote(memberId));
    }

    @Override
    public CompletableFuture<Void> remove(long memberId) {
        return change(new MemberChange.Remove(memberId)).thenCompose(removed -> former.clear());
    }

    /**
     * Submits a membership change, and retries while another one is in progress, such as a promotion by automatic role
     * management.
     */
    private CompletableFuture<Void> change(MemberChange change) {
        ReplicationStatus status = replication.status();
        if (status.leaderId() != 0 && status.leaderId() != status.memberId() && !retries.isStopped()) {
            return CompletableFuture.failedFuture(new DatastoreException(
                    Kind.MEMBERSHIP,
                    "only the leader, " + view.nameOf(status.leaderId())
                            + ", can make this change; use memberOrders(), which works on every member"));
        }
        return retries.call(() -> replication.changeMember(change), Set.of(Kind.OVERLOADED));
    }
}
