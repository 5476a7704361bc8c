package io.quorlite.node.internal.cluster.join;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.MembershipControl;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.cluster.pki.Revocations;
import io.quorlite.node.internal.cluster.token.TokenId;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import io.quorlite.system.SystemTxn.Condition;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Completes or rolls back the joins of nodes whose join request was accepted. Runs on a background thread, and acts
 * only while this member is the leader.
 *
 * <ul>
 *   <li>The joining node is added to the Raft group as a learner as soon as it responds.
 *   <li>Its {@link PendingJoin} record is deleted once the node has been assigned a role: voter, or one of the two
 *       learner roles, standby and spare.
 *   <li>If the join's deadline passes first and the node has stopped receiving data, the node is removed, so that no
 *       half-joined member remains. The join then no longer counts as a use of the join token.
 * </ul>
 */
public final class JoinReconciler implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(JoinReconciler.class);
    private static final long POLL_MILLIS = 200;
    /**
     * The maximum backoff between attempts to add an unresponsive node. Each attempt blocks other membership changes.
     */
    private static final long RETRY_MILLIS_MAX = 5_000;

    /** The current or last failed attempt to add a joining node to the Raft group, with its backoff. */
    private static final class AddAttempt {
        private CompletableFuture<Void> change = CompletableFuture.completedFuture(null);
        private long pauseMillis = POLL_MILLIS;
        private long nextMillis;
        private final JoinProgress progress = new JoinProgress();
    }

    private final SystemRecords records;
    private final MembershipControl members;
    private final ClusterState state;
    private final JoinTokens tokens;
    private final InstantSource clock;
    private final ScheduledExecutorService thread;
    private final Map<Long, AddAttempt> addAttempts = new HashMap<>();

    public JoinReconciler(
            SystemRecords records,
            MembershipControl members,
            ClusterState state,
            JoinTokens tokens,
            InstantSource clock) {
        this.records = records;
        this.members = members;
        this.state = state;
        this.tokens = tokens;
        this.clock = clock;
        this.thread = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("join-keeper"));
    }

    public void start() {
        var unused =
                thread.scheduleWithFixedDelay(this::reconcileAndLog, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void reconcileAndLog() {
        try {
            reconcile();
        } catch (AgentException e) {
            LOG.info("cannot process pending joins, will retry: {}", e.getMessage());
        } catch (RuntimeException e) {
            LOG.warn("failed to process pending joins", e);
        }
    }

    /**
     * Advances each pending join by one step: adds the node to the Raft group as a learner, marks the join as complete,
     * or rolls it back after its deadline.
     */
    void reconcile() {
        List<SystemRecord> pendingJoins = records.list(PendingJoin.RECORDS);
        if (pendingJoins.isEmpty() || state.leaderId() != state.memberId()) {
            addAttempts.clear();
            return;
        }
        for (SystemRecord found : pendingJoins) {
            PendingJoin joining = RecordJson.read(found, PendingJoin.class);
            Optional<Member> member = members.all().stream()
                    .filter(each -> each.id() == joining.id())
                    .findFirst();
            boolean advancing = member.isPresent() && isAdvancing(joining);
            if (member.isPresent() && hasRole(member.get())) {
                complete(found, joining);
            } else if (!idle(joining)) {
                continue; // wait for the result of the membership change in flight
            } else if (clock.millis() > joining.deadline() && !advancing) {
                rollBack(found, joining, member.isPresent());
            } else if (member.isEmpty()) {
                add(joining);
            }
        }
    }

    /** Returns whether the node is still receiving data, and its join has not been cancelled. */
    private boolean isAdvancing(PendingJoin joining) {
        JoinProgress progress = addAttempts.computeIfAbsent(joining.id(), id -> new AddAttempt()).progress;
        List<MemberProgress> all = members.progress();
        long leaderIndex =
                all.stream().mapToLong(MemberProgress::matchIndex).max().orElse(0);
        all.stream()
                .filter(each -> each.memberId() == joining.id())
                .forEach(node -> progress.observe(node, leaderIndex, state.sentBytes(joining.id()), clock.millis()));
        return joining.deadline() != 0 && progress.isAdvancing(clock.millis());
    }

    private boolean idle(PendingJoin joining) {
        AddAttempt adding = addAttempts.get(joining.id());
        return adding == null || adding.change.isDone();
    }

    private void add(PendingJoin joining) {
        AddAttempt adding = addAttempts.computeIfAbsent(joining.id(), id -> new AddAttempt());
        if (clock.millis() < adding.nextMillis) {
            return;
        }
        adding.nextMillis = clock.millis() + adding.pauseMillis;
        adding.pauseMillis = Math.min(RETRY_MILLIS_MAX, 2 * adding.pauseMillis);
        adding.change = members.addLearner(
                new Member(joining.id(), joining.name(), PeerAddress.parse(joining.peerAddress()), true));
        adding.change = adding.change.whenComplete((added, failure) -> {
            if (failure != null) {
                LOG.debug("cannot add joining node {} as a learner yet: {}", joining.name(), failure.toString());
            }
        });
    }

    private boolean hasRole(Member member) {
        return !member.learner()
                || new AttributeRecords(records)
                        .find(member.id())
                        .map(known -> !known.joining())
                        .orElse(false);
    }

    private void complete(SystemRecord found, PendingJoin joining) {
        addAttempts.remove(joining.id());
        Condition unchanged = new Condition(found.name(), found.version());
        if (DatastoreWaits.awaitRepeatable(
                records.commit(new SystemTxn(List.of(unchanged), List.of(new Change(found.name(), null)))))) {
            LOG.info("{} has joined", joining.name());
        }
    }

    /**
     * Rolls back a join that missed its deadline. Removes the node from the Raft group before deleting its join and
     * attribute records, because those must exist as long as the node is a member.
     */
    private void rollBack(SystemRecord found, PendingJoin joining, boolean inGroup) {
        addAttempts.remove(joining.id());
        if (inGroup) {
            DatastoreWaits.awaitRepeatable(members.remove(joining.id()));
        }
        List<Condition> conditions = new ArrayList<>(List.of(new Condition(found.name(), found.version())));
        List<Change> changes = new ArrayList<>(
                List.of(new Change(found.name(), null), new Change(MemberAttributes.recordName(joining.id()), null)));
        tokens.find(TokenId.parse(joining.tokenId())).ifPresent(token -> {
            conditions.add(token.unchanged());
            changes.add(token.to(token.token().without(joining.memberId())));
        });
        changes.addAll(new Revocations(records, clock).ofMember(joining.id(), "its join was taken back"));
        if (DatastoreWaits.awaitRepeatable(records.commit(new SystemTxn(conditions, changes)))) {
            LOG.info(
                    "node {} did not finish joining in time: it was removed, and its use of token {} was refunded (it"
                            + " no longer counts towards the token's limit)",
                    joining.name(),
                    joining.tokenId());
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
