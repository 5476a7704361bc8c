package io.quorlite.datastore.internal;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.MemberOrders;
import io.quorlite.datastore.MemberOutcome;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.concurrent.Callbacks;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.kv.read.LeaderRetries;
import io.quorlite.internal.membership.ExpectedMembers;
import io.quorlite.internal.membership.group.MembershipRequest;
import io.quorlite.internal.membership.group.MembershipRequest.Verb;
import io.quorlite.internal.node.MemberNode;
import io.quorlite.internal.support.Futures;
import io.quorlite.members.ExpectedMember;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.RemovedFromClusterException;
import io.quorlite.replication.ReplicationStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@link MemberOrders} with the operations that only Quorlite's own components use. Thread-safe. */
public final class MembershipRequests implements MemberOrders {
    private static final int ATTEMPTS_MAX = 10;

    private final Callbacks callbacks;
    private final Replication replication;
    private final Failover failover;
    private final SystemRecords records;
    private final ExpectedMembers expected;
    private final LeaderRetries retries;
    private final boolean networked;
    private final boolean secured;
    private final Supplier<CompletableFuture<Void>> terminated;

    /**
     * Creates the API for membership change requests.
     *
     * @param retries retries requests to the leader; its timeout must be {@code GroupMembers.TIMEOUT}
     * @param networked whether other members can reach this member
     * @param secured whether members use TLS
     * @param terminated supplies the future of {@link Datastore#terminated}
     */
    public MembershipRequests(
            Replication replication,
            Failover failover,
            SystemRecords records,
            ExpectedMembers expected,
            LeaderRetries retries,
            boolean networked,
            boolean secured,
            Supplier<CompletableFuture<Void>> terminated,
            Callbacks callbacks) {
        this.callbacks = callbacks;
        this.replication = replication;
        this.failover = failover;
        this.records = records;
        this.expected = expected;
        this.retries = retries;
        this.networked = networked;
        this.secured = secured;
        this.terminated = terminated;
    }

    static MembershipRequests of(MemberNode node, boolean secured, Callbacks callbacks) {
        return new MembershipRequests(
                node.replication(),
                node.log().failover(),
                node.records(),
                node.group().expected(),
                node.group().retries(),
                node.identity().networked(),
                secured,
                node::terminated,
                callbacks);
    }

    /** Returns whether members use TLS between each other. */
    public boolean isSecured() {
        return secured;
    }

    @Override
    public List<ExpectedMember> expected() {
        return notYetJoined(ExpectedMembers.in(records)).toList();
    }

    /**
     * Returns the members that were added but have not joined the Raft group yet. The leader updates the stored list
     * {@code known} with a delay, so this method filters out members that have already joined, including those that
     * joined and were then removed.
     */
    private Stream<ExpectedMember> notYetJoined(ExpectedMembers.Known known) {
        Set<Long> joined = Stream.concat(replication.members().stream(), replication.formerMembers().stream())
                .map(Member::id)
                .collect(Collectors.toSet());
        return known.members().stream().filter(each -> !joined.contains(each.id()));
    }

    @Override
    public CompletableFuture<MemberOutcome> add(ExpectedMember joiningMember) {
        if (!networked) {
            return done(MemberOutcome.NO_NETWORK);
        }
        return callbacks.after(withExpectedMembers(ATTEMPTS_MAX, known -> {
            if (isTaken(joiningMember.address(), joiningMember.id(), known)) {
                return done(MemberOutcome.ADDRESS_TAKEN);
            }
            return known.members().size() >= ExpectedMembers.EXPECTED_MAX
                    ? done(MemberOutcome.TOO_MANY)
                    : replaced(known, joiningMember, joiningMember);
        }));
    }

    @Override
    public CompletableFuture<MemberOutcome> remove(long memberId) {
        return remove(memberId, false);
    }

    @Override
    public CompletableFuture<MemberOutcome> remove(long memberId, boolean force) {
        return callbacks.after(withExpectedMembers(ATTEMPTS_MAX, known -> {
            ExpectedMember joiningMember = find(memberId, known);
            return joiningMember == null
                    ? sendToLeader(MembershipRequest.of(Verb.REMOVE, memberId, force ? MembershipRequest.FORCE : ""))
                    : replaced(known, joiningMember, null);
        }));
    }

    @Override
    public CompletableFuture<MemberOutcome> promote(long memberId) {
        return callbacks.after(withExpectedMembers(
                1,
                known -> find(memberId, known) == null
                        ? sendToLeader(MembershipRequest.of(Verb.PROMOTE, memberId))
                        : done(MemberOutcome.NOT_IN_SYNC)));
    }

    @Override
    public CompletableFuture<MemberOutcome> demote(long memberId, boolean force) {
        return callbacks.after(
                sendToLeader(MembershipRequest.of(Verb.DEMOTE, memberId, force ? MembershipRequest.FORCE : "")));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(long memberId) {
        String from = Long.toString(replication.status().leaderId());
        return callbacks.after(poll(MembershipRequest.of(Verb.TRANSFER, memberId, from), new AtomicBoolean())
                .thenAccept(response -> {
                    if (MembershipRequest.outcome(response) != MemberOutcome.DONE) {
                        String[] failure = MembershipRequest.reason(response).split(" ", 2);
                        throw new DatastoreException(Kind.valueOf(failure[0]), failure[1]);
                    }
                }));
    }

    /**
     * Completes with the leader's reason why {@code action} on a member would cost the cluster its quorum, or with
     * empty if the action is safe. A refusal takes a few seconds, in which the leader waits for its voters to respond.
     */
    public CompletableFuture<Optional<String>> refusal(QuorumGuard.Action action, long memberId) {
        return callbacks.after(poll(MembershipRequest.of(Verb.CHECK, memberId, action.name()), new AtomicBoolean())
                .thenApply(response ->
                        Optional.of(MembershipRequest.reason(response)).filter(text -> !text.isEmpty())));
    }

    @Override
    public CompletableFuture<MemberOutcome> move(long memberId, PeerAddress address) {
        return callbacks.after(withExpectedMembers(ATTEMPTS_MAX, known -> {
            if (isTaken(address, memberId, known)) {
                return done(MemberOutcome.ADDRESS_TAKEN);
            }
            ExpectedMember joiningMember = find(memberId, known);
            return joiningMember == null
                    ? sendToLeader(MembershipRequest.of(Verb.MOVE, memberId, address.toString()))
                    : replaced(known, joiningMember, new ExpectedMember(memberId, address, joiningMember.learner()));
        }));
    }

    private static CompletableFuture<MemberOutcome> done(MemberOutcome outcome) {
        return CompletableFuture.completedFuture(outcome);
    }

    // ---- expected (not yet joined) members, which any member may change

    /**
     * Runs {@code change} on the linearizably read list of members that were added but have not joined yet.
     *
     * @param change completes with null if the list was modified concurrently, which causes a retry
     */
    private CompletableFuture<MemberOutcome> withExpectedMembers(
            int attemptsLeft, Function<ExpectedMembers.Known, CompletableFuture<@Nullable MemberOutcome>> change) {
        if (attemptsLeft == 0) {
            return CompletableFuture.failedFuture(
                    new DatastoreException(Kind.OVERLOADED, "too many concurrent membership changes; retry"));
        }
        return records.sync()
                .thenCompose(known -> change.apply(ExpectedMembers.in(records)))
                .thenCompose(
                        outcome -> outcome == null ? withExpectedMembers(attemptsLeft - 1, change) : done(outcome));
    }

    private CompletableFuture<@Nullable MemberOutcome> replaced(
            ExpectedMembers.Known known, ExpectedMember member, @Nullable ExpectedMember changed) {
        return expected.replace(known, known.with(member, changed)).thenApply(yes -> yes ? MemberOutcome.DONE : null);
    }

    private @Nullable ExpectedMember find(long memberId, ExpectedMembers.Known known) {
        return notYetJoined(known)
                .filter(each -> each.id() == memberId)
                .findFirst()
                .orElse(null);
    }

    private boolean isTaken(PeerAddress address, long memberId, ExpectedMembers.Known known) {
        return replication.members().stream()
                        .anyMatch(member ->
                                member.id() != memberId && member.peerAddress().equals(address))
                || notYetJoined(known)
                        .anyMatch(
                                each -> each.id() != memberId && each.address().equals(address));
    }

    // ---- changes that only the leader makes

    /**
     * Sends the request to the leader until it has an outcome. Retries are safe: the leader deduplicates them, and the
     * changes are idempotent.
     */
    private CompletableFuture<MemberOutcome> sendToLeader(MembershipRequest request) {
        AtomicBoolean begun = new AtomicBoolean();
        return poll(request, begun)
                .thenApply(MembershipRequest::outcome)
                .handle((outcome, failure) -> outcome(request, begun.get(), outcome, failure))
                .thenCompose(Function.identity());
    }

    /** Completes with the leader's final response. Sets {@code begun} as soon as the change may have started. */
    private CompletableFuture<byte[]> poll(MembershipRequest request, AtomicBoolean begun) {
        byte[] encoded = request.encode();
        return retries.call(() -> failover.requests()
                .ask(encoded)
                .whenComplete((response, failure) -> begun.compareAndSet(
                        false, failure == null ? MembershipRequest.isInProgress(response) : mayHaveArrived(failure)))
                .thenCompose(response -> MembershipRequest.isOutcome(response)
                        ? CompletableFuture.completedFuture(response)
                        : CompletableFuture.failedFuture(LeaderRetries.notLeader())));
    }

    private static boolean mayHaveArrived(Throwable failure) {
        Kind kind = ExceptionMapper.of(failure).kind();
        return kind == Kind.TIMEOUT || kind == Kind.LEADER_CHANGED;
    }

    /**
     * Determines the final outcome of a membership change from the leader's last response or error.
     *
     * <p>If {@code begun} is true, an earlier attempt may already have started the change. The change then also counts
     * as successful if the leader reports that it is already made, or if this member has stopped because the change
     * removed it. Any other error then means an unknown outcome.
     */
    private CompletableFuture<MemberOutcome> outcome(
            MembershipRequest request, boolean begun, @Nullable MemberOutcome outcome, @Nullable Throwable failure) {
        if (outcome != null) {
            return done(begun && outcome == outcomeOfRepeat(request.verb()) ? MemberOutcome.DONE : outcome);
        }
        DatastoreException error = ExceptionMapper.of(Objects.requireNonNull(failure));
        boolean removal = begun && request.verb() == Verb.REMOVE;
        if (removal && error.kind() == Kind.STOPPED && isStopped()) {
            return terminated.get().handle((closed, why) -> {
                if (why != null && Futures.unwrap(why) instanceof RemovedFromClusterException) {
                    return MemberOutcome.DONE;
                }
                throw unknown(error);
            });
        }
        return CompletableFuture.failedFuture(begun ? unknown(error) : error);
    }

    /** Returns the outcome that the leader reports for a retry of a change that has already been made. */
    private static MemberOutcome outcomeOfRepeat(Verb verb) {
        return switch (verb) {
            case REMOVE -> MemberOutcome.NO_SUCH_MEMBER;
            case PROMOTE -> MemberOutcome.NOT_A_LEARNER;
            case MOVE, DEMOTE, TRANSFER, CHECK -> MemberOutcome.DONE;
        };
    }

    /** Returns whether this member, as opposed to the leader that it contacted, has stopped. */
    private boolean isStopped() {
        return retries.isStopped() || replication.status().role() == ReplicationStatus.Role.STOPPED;
    }

    private static DatastoreException unknown(DatastoreException error) {
        return new DatastoreException(
                Kind.OUTCOME_UNKNOWN,
                "the membership change may have started, and its outcome is unknown: " + error.getMessage());
    }
}
