package io.quorlite.node.internal.admin.routes;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.MemberOutcome;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.MembershipRequests;
import io.quorlite.datastore.internal.QuorumGuard;
import io.quorlite.datastore.internal.Role;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.api.StopCheck;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.admin.status.LocalNode;
import io.quorlite.node.internal.cluster.join.AttributeRecords;
import io.quorlite.node.internal.cluster.join.PendingJoin;
import io.quorlite.node.internal.cluster.join.PendingJoins;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.replication.Member;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The admin operations on members, which reach the leader through {@link MembershipRequests}. An operation that would
 * endanger the quorum is refused, and the error names a safe alternative. The methods block.
 */
public final class MemberOperations {
    /**
     * How long a node that forwarded a member removal, and got no response, waits for the removal to appear in its own
     * member list.
     */
    private static final Duration LOST_RESPONSE_WAIT = Duration.ofSeconds(5);

    private final LocalNode node;
    private final MemberStore store;
    private final AttributeRecords attributes;
    private final PendingJoins joiningNodes;
    private final VoterGuard guard;
    private final MembershipRequests orders;

    MemberOperations(LocalNode node, VoterGuard guard) {
        this.guard = guard;
        this.node = node;
        this.store = node.store();
        this.attributes = new AttributeRecords(node.records());
        this.joiningNodes = new PendingJoins(node.records());
        this.orders = store.memberOrders();
    }

    /**
     * A request to set a member's role.
     *
     * @param role {@code voter}, {@code standby} (a learner that is preferred for promotion), {@code spare} (any other
     *     learner), or {@code auto} to let the leader assign the role
     */
    public record RoleRequest(String role) {}

    public record MoveLeaderRequest(@Nullable String to) {}

    /** @param domain the failure domain in which the leader should be; empty for any */
    public record LeaderDomain(@Nullable String domain) {}

    public record WeightRequest(int weight) {}

    /** The response to a change of one member, such as a removal, a role change or a drain. */
    public record MemberResult(String id, String name, String state) {}

    public record LeaderResult(String from, String leader) {}

    // ---- removal

    /**
     * Wraps the handler that removes a member, so that it reports success if the response is lost but the member is
     * gone. The node that a removal is forwarded to may be the one that is removed, and may stop before it responds.
     */
    Routes.Handler toleratingLostResponse(Routes.Handler removal) {
        return request -> {
            Optional<Member> target = find(request.parameter("id"));
            try {
                return removal.handle(request);
            } catch (AgentException e) {
                boolean gone = e.code().equals(AdminClient.NO_ANSWER)
                        && target.isPresent()
                        && DatastoreWaits.waitUntil(
                                () -> find(NodeRecord.hex(target.get().id())).isEmpty(), LOST_RESPONSE_WAIT);
                if (!gone) {
                    throw e;
                }
                return result(target.get(), "removed");
            }
        };
    }

    Object remove(AdminRequest request) throws Exception {
        Optional<PendingJoin> joining = findPendingJoin(request.parameter("id"));
        if (joining.isPresent()) {
            return cancelJoin(joining.get());
        }
        Optional<Member> former = former(request.parameter("id"));
        if (former.isPresent()) {
            return result(former.get(), "removed"); // already removed: the client retried, e.g. after a lost response
        }
        Member target = member(request.parameter("id"));
        long ownId = store.recentReplication().memberId();
        guard.require(QuorumGuard.Action.REMOVE, target, request.flag("force"));
        if (!request.flag("force")) {
            requireOrdinaryMemberRemains(target);
        }
        joiningNodes.cancel(target.id());
        require(orders.remove(target.id(), request.flag("force")), QuorumGuard.Action.REMOVE, target);
        DatastoreWaits.waitUntil(
                () -> target.id() == ownId || find(NodeRecord.hex(target.id())).isEmpty(), LOST_RESPONSE_WAIT);
        return result(target, "removed");
    }

    private void requireOrdinaryMemberRemains(Member removed) {
        Set<Long> arbiters = node.members().arbiters();
        if (!arbiters.isEmpty()
                && !arbiters.contains(removed.id())
                && store.members().size() == arbiters.size() + 1) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "ONLY_ARBITERS",
                    "Refused: without " + removed.name()
                            + ", only arbiters would remain, and one of them would lead permanently.",
                    Advice.of("Add another node first: ", Step.of("add-node"), ". To override: --force"));
        }
    }

    /** Waits for a removal or demotion. */
    private void require(CompletableFuture<MemberOutcome> change, QuorumGuard.Action action, Member target)
            throws InterruptedException {
        String what = (action == QuorumGuard.Action.REMOVE ? "removing " : "demoting ") + target.name();
        MemberOutcome outcome = DatastoreWaits.awaitResult(change, what);
        if (outcome != MemberOutcome.DONE && outcome != MemberOutcome.NO_SUCH_MEMBER) {
            guard.require(action, target, false); // if a voter has failed meanwhile, this check throws a clearer error
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    DatastoreException.Kind.MEMBERSHIP.name(),
                    "Refused: " + what + " would leave too few reachable voters.",
                    Advice.of("See: ", Step.of("status")));
        }
    }

    /** Finds, by name or ID, a node whose join request was accepted but that is not a member of the Raft group yet. */
    private Optional<PendingJoin> findPendingJoin(String text) {
        return find(text).isPresent() ? Optional.empty() : joiningNodes.find(text);
    }

    /**
     * Cancels the join of a node that is not a member yet. Returns after the {@link PendingJoin} record is deleted and
     * the join no longer counts against the join token's number of uses.
     */
    private Object cancelJoin(PendingJoin joining) throws Exception {
        joiningNodes.cancel(joining.id());
        DatastoreWaits.await(
                "the pending join of " + joining.name() + " to be cancelled",
                () -> !joiningNodes.isJoining(joining.id()));
        return new MemberResult(joining.memberId(), joining.name(), "removed");
    }

    // ---- roles

    Object role(AdminRequest request) throws Exception {
        Member target = member(request.parameter("id"));
        String word = request.body(RoleRequest.class).role().toUpperCase(Locale.ROOT);
        Role requestedRole = word.equals("AUTO") ? null : parse(word);
        if (requestedRole == Role.STANDBY || requestedRole == Role.SPARE) {
            guard.require(QuorumGuard.Action.DEMOTE, target, request.flag("force"));
        }
        attributes.change(target.id(), known -> known.wishing(requestedRole));
        if (requestedRole == null) {
            return result(target, "auto");
        }
        if (isManual() && requestedRole == Role.VOTER) {
            promote(target);
        } else if (isManual()) {
            attributes.change(target.id(), known -> known.labelled(requestedRole));
            require(orders.demote(target.id(), request.flag("force")), QuorumGuard.Action.DEMOTE, target);
        }
        boolean reached = DatastoreWaits.waitUntil(() -> roleOf(target.id()) == requestedRole);
        return result(target, reached ? word.toLowerCase(Locale.ROOT) : "pending");
    }

    /**
     * Returns whether automatic role assignment is off, as under the {@code etcd} command. A request must then promote
     * or demote the member itself.
     */
    private boolean isManual() {
        return store.roleTargets().isEmpty();
    }

    private void promote(Member target) throws InterruptedException {
        if (DatastoreWaits.awaitResult(orders.promote(target.id()), "promoting " + target.name())
                == MemberOutcome.NOT_IN_SYNC) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    DatastoreException.Kind.MEMBERSHIP.name(),
                    "Refused: " + target.name() + " is unreachable or lags behind, so it cannot become a voter.",
                    Advice.of("Run the command again after it has caught up. See: ", Step.of("status")));
        }
    }

    private static Role parse(String word) {
        try {
            return Role.valueOf(word);
        } catch (IllegalArgumentException e) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "the role must be voter, standby, spare or auto, not " + word.toLowerCase(Locale.ROOT));
        }
    }

    Object drain(AdminRequest request) throws Exception {
        Member target = member(request.parameter("id"));
        guard.require(QuorumGuard.Action.DEMOTE, target, request.flag("force"));
        // Without automatic roles, record a voter's role as its requested role, so that undrain knows that it was a
        // voter.
        attributes.change(
                target.id(),
                known -> (isManual() && !known.draining()
                                ? known.wishing(target.learner() ? known.label() : Role.VOTER)
                                : known)
                        .draining(true));
        if (isManual()) {
            require(orders.demote(target.id(), request.flag("force")), QuorumGuard.Action.DEMOTE, target);
        }
        boolean done = DatastoreWaits.waitUntil(() -> roleOf(target.id()) != Role.VOTER);
        return result(target, done ? "drained" : "draining");
    }

    Object undrain(AdminRequest request) throws Exception {
        Member target = member(request.parameter("id"));
        MemberAttributes before = attributes.of(target.id());
        if (isManual() && before.draining() && before.wish() == Role.VOTER) {
            promote(target);
            DatastoreWaits.await(target.name() + " to be a voter", () -> roleOf(target.id()) == Role.VOTER);
        }
        attributes.change(target.id(), known -> known.draining(false));
        return result(target, "undrained");
    }

    Object weight(AdminRequest request) throws Exception {
        Member target = member(request.parameter("id"));
        int weight = request.body(WeightRequest.class).weight();
        attributes.change(target.id(), known -> known.weighing(weight));
        return result(target, "weight " + weight);
    }

    /**
     * Checks whether the cluster stays available if the member stops temporarily. The check is advisory, because a stop
     * cannot be prevented.
     */
    Object checkStop(AdminRequest request) throws Exception {
        Member target = member(request.parameter("id"));
        try {
            guard.require(QuorumGuard.Action.STOP, target, false);
            return new StopCheck("");
        } catch (AgentException e) {
            return new StopCheck(e.text().toString().replace("Refused: ", "").replaceFirst(" To override: .*", ""));
        }
    }

    // ---- leadership

    Object moveLeader(AdminRequest request) throws Exception {
        String to = request.body().isBlank()
                ? null
                : request.body(MoveLeaderRequest.class).to();
        Member target = to == null ? null : member(to);
        if (target != null && target.learner()) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "NO_VOTE",
                    "Refused: " + target.name() + " is not a voter and cannot become the leader.",
                    Advice.of("Promote it first: ", Step.of("promote", Step.quoted(target.name()))));
        }
        if (target != null && node.members().arbiters().contains(target.id()) && target.id() != leaderId()) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "ARBITER",
                    "Refused: " + target.name() + " is an arbiter, and would transfer leadership again at once.",
                    Advice.of(
                            "To make it an ordinary voter: ",
                            Step.on(target.name(), "config set", "cluster.role=auto")));
        }
        long from = leaderId();
        if (target != null && target.id() == from) {
            return new LeaderResult(target.name(), target.name());
        }
        if (store.members().stream().filter(member -> !member.learner()).count() < 2) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "NO_VOTER",
                    "Refused: the cluster has no other voter to transfer leadership to.",
                    "");
        }
        DatastoreWaits.awaitResult(
                orders.transferLeadership(target == null ? 0 : target.id()), "transferring leadership");
        AtomicLong leader = new AtomicLong(); // keeps the new leader's ID; a later lookup may find no leader
        DatastoreWaits.await("another node to become the leader", () -> {
            leader.set(leaderId());
            return leader.get() != 0 && leader.get() != from;
        });
        return new LeaderResult(name(from), name(leader.get()));
    }

    /**
     * Sets the failure domain in which the leader should run. Does not wait for the leadership transfer, which happens
     * after a voter in that domain has been healthy for a while.
     */
    Object leaderDomain(AdminRequest request) throws InterruptedException {
        String domain =
                Objects.requireNonNullElse(request.body(LeaderDomain.class).domain(), "");
        var unused = DatastoreWaits.awaitResult(node.records().sync(), "reading the members' failure domains");
        List<String> known = store.members().stream()
                .map(member -> attributes.of(member.id()))
                .filter(member -> !member.arbiter() && !member.failureDomain().isEmpty())
                .map(MemberAttributes::failureDomain)
                .distinct()
                .sorted()
                .toList();
        if (!domain.isEmpty() && !known.contains(domain)) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NOT_FOUND",
                    "No node that can stay the leader is in the failure domain '" + domain + "'."
                            + (known.isEmpty() ? "" : " Domains: " + String.join(", ", known)),
                    Advice.of(
                            "To set a node's domain: ",
                            Step.on("that node", "config set", "cluster.failureDomain=NAME")));
        }
        DatastoreWaits.awaitResult(node.members().setLeaderDomain(domain), "setting the leader domain");
        return new LeaderDomain(domain);
    }

    // ---- helpers

    /** Finds a current member by name or ID. */
    private Optional<Member> find(String text) {
        return named(store.members(), text);
    }

    static Optional<Member> named(List<Member> members, String text) {
        return members.stream()
                .filter(member -> member.name().equals(text)
                        || NodeRecord.hex(member.id()).equals(text.toLowerCase(Locale.ROOT)))
                .findFirst();
    }

    /** Finds a removed member by name or ID, unless a current member matches too. */
    private Optional<Member> former(String text) {
        return find(text).isPresent() ? Optional.empty() : named(node.members().former(), text);
    }

    private Member member(String text) {
        return find(text)
                .orElseThrow(() -> new AgentException(
                        ErrorKind.USAGE,
                        "NOT_FOUND",
                        "There is no member '" + text + "'. Members: "
                                + String.join(
                                        ", ",
                                        store.members().stream()
                                                .map(Member::name)
                                                .toList()),
                        ""));
    }

    private String name(long id) {
        return store.members().stream()
                .filter(member -> member.id() == id)
                .map(Member::name)
                .findFirst()
                .orElseGet(() -> NodeRecord.hex(id));
    }

    private long leaderId() {
        return store.status().replication().leaderId();
    }

    private @Nullable Role roleOf(long id) {
        return find(NodeRecord.hex(id))
                .map(member -> member.learner() ? attributes.of(id).label() : Role.VOTER)
                .orElse(null);
    }

    private static MemberResult result(Member target, String state) {
        return new MemberResult(NodeRecord.hex(target.id()), target.name(), state);
    }
}
