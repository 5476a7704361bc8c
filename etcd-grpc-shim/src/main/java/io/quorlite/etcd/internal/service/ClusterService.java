package io.quorlite.etcd.internal.service;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorlite.datastore.MemberOrders;
import io.quorlite.datastore.MemberOutcome;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.MembershipRequests;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.proto.rpc.ClusterGrpc;
import io.quorlite.etcd.proto.rpc.Member;
import io.quorlite.etcd.proto.rpc.MemberAddRequest;
import io.quorlite.etcd.proto.rpc.MemberAddResponse;
import io.quorlite.etcd.proto.rpc.MemberListRequest;
import io.quorlite.etcd.proto.rpc.MemberListResponse;
import io.quorlite.etcd.proto.rpc.MemberPromoteRequest;
import io.quorlite.etcd.proto.rpc.MemberPromoteResponse;
import io.quorlite.etcd.proto.rpc.MemberRemoveRequest;
import io.quorlite.etcd.proto.rpc.MemberRemoveResponse;
import io.quorlite.etcd.proto.rpc.MemberUpdateRequest;
import io.quorlite.etcd.proto.rpc.MemberUpdateResponse;
import io.quorlite.members.ExpectedMember;
import io.quorlite.replication.PeerAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * etcd's Cluster service. As in etcd, a member that has been added but not started is listed without a name. Unlike in
 * etcd, such a member does not count towards the quorum, because it joins the Raft group only after it responds. More
 * members can therefore be added at once than etcd allows. Thread-safe.
 */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {
    /** The revision in response headers. Membership is not part of the key space and has no revision. */
    private static final long NO_REVISION = 0;

    private final MemberStore store;
    private final MembershipRequests membership;
    private final ProtoMapper mapper;
    private final PeerUrls urls;
    private final int learnersMax;

    /** @param learnersMax the number of learners at which adding another learner fails */
    public ClusterService(MemberStore store, ProtoMapper mapper, int learnersMax) {
        this.store = store;
        this.membership = store.memberOrders();
        this.mapper = mapper;
        this.urls = new PeerUrls(store);
        this.learnersMax = learnersMax;
        store.membership().clearWithMember(urls::leftOf);
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> request.getLinearizable() ? store.checkLinearizable() : CompletableFuture.completedFuture(0L),
                ignored -> MemberListResponse.newBuilder()
                        .setHeader(mapper.header(NO_REVISION))
                        .addAllMembers(members())
                        .build());
    }

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> {
                    ExpectedMember joiningMember =
                            MemberOrders.newcomer(address(request.getPeerURLsList()), request.getIsLearner());
                    CompletableFuture<MemberOutcome> added = store.system()
                            .sync()
                            .thenCompose(synced -> {
                                boolean full = joiningMember.learner()
                                        && members().stream()
                                                        .filter(Member::getIsLearner)
                                                        .count()
                                                >= learnersMax;
                                return full
                                        ? CompletableFuture.completedFuture(MemberOutcome.TOO_MANY)
                                        : unlessTaken(
                                                joiningMember.id(),
                                                request.getPeerURLsList(),
                                                () -> storingUrls(
                                                        membership.add(joiningMember),
                                                        joiningMember.id(),
                                                        request.getPeerURLsList()));
                            });
                    return added.thenApply(outcome -> {
                        requireSuccess(outcome, request.getIsLearner());
                        return joiningMember;
                    });
                },
                joiningMember -> MemberAddResponse.newBuilder()
                        .setHeader(mapper.header(NO_REVISION))
                        .setMember(member(joiningMember))
                        .addAllMembers(members())
                        .build());
    }

    @Override
    public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> client) {
        change(
                client,
                () -> {
                    // Delete the stored peer URLs only if the removed member has never started. For a started member
                    // the store deletes the URLs, because a member that removes itself could not delete them
                    // afterwards.
                    boolean unstarted = membership.expected().stream().anyMatch(each -> each.id() == request.getID());
                    CompletableFuture<MemberOutcome> removed = membership.remove(request.getID());
                    return unstarted ? storingUrls(removed, request.getID(), List.of()) : removed;
                },
                members -> MemberRemoveResponse.newBuilder()
                        .setHeader(mapper.header(NO_REVISION))
                        .addAllMembers(members.stream()
                                .filter(member ->
                                        // a member that removes itself would still list itself
                                        member.getID() != request.getID())
                                .toList())
                        .build());
    }

    @Override
    public void memberPromote(MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> client) {
        change(
                client,
                () -> membership.promote(request.getID()),
                members -> MemberPromoteResponse.newBuilder()
                        .setHeader(mapper.header(NO_REVISION))
                        .addAllMembers(members)
                        .build());
    }

    @Override
    public void memberUpdate(MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> client) {
        change(
                client,
                () -> {
                    PeerAddress address = address(request.getPeerURLsList());
                    return unlessTaken(request.getID(), request.getPeerURLsList(), () -> update(request, address));
                },
                members -> MemberUpdateResponse.newBuilder()
                        .setHeader(mapper.header(NO_REVISION))
                        .addAllMembers(members)
                        .build());
    }

    /**
     * Moves a member and stores its URLs. The members dial by the stored scheme, so a change of scheme fails if it
     * cannot be stored.
     */
    private CompletableFuture<MemberOutcome> update(MemberUpdateRequest request, PeerAddress address) {
        Map<Long, List<String>> present = new HashMap<>();
        members().forEach(member -> present.put(member.getID(), member.getPeerURLsList()));
        List<String> wanted = request.getPeerURLsList();
        CompletableFuture<MemberOutcome> moved = membership.move(request.getID(), address);
        if (urls.haveOwnScheme(wanted) && present.values().stream().allMatch(urls::haveOwnScheme)) {
            return storingUrls(moved, request.getID(), wanted);
        }
        return moved.thenCompose(outcome -> outcome == MemberOutcome.DONE
                ? urls.storeWithSchemes(request.getID(), wanted, present).thenApply(stored -> outcome)
                : CompletableFuture.completedFuture(outcome));
    }

    /** Runs a change that gives a member the URLs {@code wanted}, unless another member has one of those URLs. */
    private CompletableFuture<MemberOutcome> unlessTaken(
            long memberId, List<String> wanted, Supplier<CompletableFuture<MemberOutcome>> change) {
        boolean taken = members().stream()
                .anyMatch(other -> other.getID() != memberId && !Collections.disjoint(other.getPeerURLsList(), wanted));
        return taken ? CompletableFuture.completedFuture(MemberOutcome.ADDRESS_TAKEN) : change.get();
    }

    /** Stores a member's URLs after {@code change} has succeeded. */
    private CompletableFuture<MemberOutcome> storingUrls(
            CompletableFuture<MemberOutcome> change, long memberId, List<String> wanted) {
        return change.thenCompose(outcome -> outcome == MemberOutcome.DONE
                // The membership change has taken effect, so the call must not fail if the member's additional URLs
                // cannot be stored.
                ? urls.store(memberId, wanted).handle((stored, failure) -> outcome)
                : CompletableFuture.completedFuture(outcome));
    }

    private <R> void change(
            StreamObserver<R> client,
            Supplier<CompletableFuture<MemberOutcome>> operation,
            Function<List<Member>, R> reply) {
        StatusMapper.REPLIES.send(client, operation, outcome -> {
            requireSuccess(outcome, false);
            return reply.apply(members());
        });
    }

    private static PeerAddress address(List<String> urls) {
        return PeerUrls.address(urls)
                .orElseThrow(() -> Status.INVALID_ARGUMENT
                        .withDescription("etcdserver: given member URLs are invalid")
                        .asRuntimeException());
    }

    /** Throws etcd's error for the outcome of a membership change, unless the change succeeded. */
    private static void requireSuccess(MemberOutcome outcome, boolean learner) {
        Status status = switch (outcome) {
            case DONE -> Status.OK;
            case NO_SUCH_MEMBER -> Status.NOT_FOUND.withDescription("etcdserver: member not found");
            case NOT_A_LEARNER ->
                Status.FAILED_PRECONDITION.withDescription("etcdserver: can only promote a learner member");
            case NOT_IN_SYNC ->
                Status.FAILED_PRECONDITION.withDescription(
                        "etcdserver: can only promote a learner member which is in sync with leader");
            case ADDRESS_TAKEN -> Status.FAILED_PRECONDITION.withDescription("etcdserver: Peer URLs already exists");
            case UNHEALTHY -> Status.UNAVAILABLE.withDescription("etcdserver: unhealthy cluster");
            case LAST_VOTER -> notEnough();
            case TOO_MANY ->
                learner
                        ? Status.FAILED_PRECONDITION.withDescription("etcdserver: too many learner members in cluster")
                        : notEnough();
            case NO_NETWORK ->
                Status.FAILED_PRECONDITION.withDescription(
                        "cannot add a member: this member was started without a peer address, so no other member"
                                + " can reach it");
        };
        if (!status.isOk()) {
            throw status.asRuntimeException();
        }
    }

    /** Returns etcd's "not enough started members" error, which etcd also sends with the code UNKNOWN. */
    private static Status notEnough() {
        return Status.UNKNOWN.withDescription("etcdserver: re-configuration failed due to not enough started members");
    }

    /**
     * Returns the cluster's members, including those that were added but have not started yet, sorted by ID as in etcd.
     */
    private List<Member> members() {
        Stream<Member> started = store.members().stream()
                .map(member -> Member.newBuilder()
                        .setID(member.id())
                        .setName(member.name())
                        .addAllPeerURLs(urls.of(member.id(), member.peerAddress()))
                        .addAllClientURLs(member.clientUrls())
                        .setIsLearner(member.learner())
                        .build());
        Stream<Member> expected = membership.expected().stream().map(this::member);
        return Stream.concat(started, expected)
                .sorted((one, other) -> Long.compareUnsigned(one.getID(), other.getID()))
                .toList();
    }

    private Member member(ExpectedMember expected) {
        return Member.newBuilder()
                .setID(expected.id())
                .addAllPeerURLs(urls.of(expected.id(), expected.address()))
                .setIsLearner(expected.learner())
                .build();
    }
}
