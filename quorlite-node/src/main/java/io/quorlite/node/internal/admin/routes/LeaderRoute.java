package io.quorlite.node.internal.admin.routes;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.MembershipRequests;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.server.AdminReply;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.admin.status.LocalNode;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.AdminResponse;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.replication.ReplicationStatus;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Runs the admin operations on certificates and joining nodes, which need the leader: locally if this node is the
 * leader, otherwise by forwarding to the leader's admin API. Thread-safe.
 */
final class LeaderRoute {
    private static final Duration LEADER_WAIT = Duration.ofSeconds(5);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(90);
    private static final long POLL_MILLIS = 50;

    private final LocalNode node;
    private final Supplier<ReplicationStatus> raftStatus;

    LeaderRoute(LocalNode node, Supplier<ReplicationStatus> raftStatus) {
        this.node = node;
        this.raftStatus = raftStatus;
    }

    Routes.Handler onLeader(Routes.Handler handler) {
        return route(handler, /* needsLeader= */ true);
    }

    /**
     * Wraps a handler that reaches the leader through {@link MembershipRequests}, so that it runs on this node after
     * this node has caught up.
     */
    Routes.Handler onAnyMember(Routes.Handler handler) {

        return route(
                request -> {
                    if (!raftStatus.get().isLeader()) {
                        var unused = DatastoreWaits.awaitResult(node.records().sync(), "contacting the leader");
                    }
                    return handler.handle(request);
                },
                /* needsLeader= */ false);
    }

    private Routes.Handler route(Routes.Handler handler, boolean needsLeader) {
        return request -> {
            long deadlineNanos = System.nanoTime() + RETRY_TIMEOUT.toNanos();
            while (true) {
                try {
                    ReplicationStatus status = awaitLeader();
                    return needsLeader && !status.isLeader() ? forward(request, status) : handler.handle(request);
                } catch (AgentException e) {
                    // Without a leader nothing was done, so a retry is safe. Only the node that first received the
                    // request retries.
                    boolean retry = e.kind() == ErrorKind.NO_LEADER
                            && request.forwardedFor().isEmpty()
                            && System.nanoTime() < deadlineNanos;
                    if (!retry) {
                        throw e;
                    }
                    TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                }
            }
        };
    }

    /**
     * Waits until a leader is known, and returns the Raft status that names it. Callers must use the returned status,
     * because a status read later may again name no leader.
     */
    private ReplicationStatus awaitLeader() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + LEADER_WAIT.toNanos();
        while (true) {
            ReplicationStatus status = raftStatus.get();
            if (status.leaderId() != 0) {
                return status;
            }
            if (System.nanoTime() > deadlineNanos) {
                throw new AgentException(
                        ErrorKind.NO_LEADER,
                        "NO_LEADER",
                        "No leader: the cluster cannot accept changes until a leader is elected.",
                        Advice.of("See: ", Step.of("status")));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /**
     * Forwards a request to the leader, or fails if it has already been forwarded once. Otherwise it could loop between
     * two nodes that each consider the other the leader.
     */
    private AdminReply forward(AdminRequest request, ReplicationStatus status) {
        if (!request.forwardedFor().isEmpty()) {
            throw new AgentException(
                    ErrorKind.NO_LEADER,
                    "LEADER_CHANGED",
                    "The leader changed during the request, and nothing was changed; try again.",
                    "");
        }
        return forwardToLeader(request, status);
    }

    /** Forwards the request to the leader that {@code status} names. */
    private AdminReply forwardToLeader(AdminRequest request, ReplicationStatus status) {
        AdminClient leader = client(status.leaderId());
        String forwardedFor =
                NodeRecord.hex(status.memberId()) + " " + request.caller().address();
        AdminResponse reply =
                leader.exchange(request.method(), request.target(), request.body(), forwardedFor.strip(), CALL_TIMEOUT);
        if (!reply.isOk()) {
            throw leader.error(request.target(), reply);
        }
        return AdminReply.json(reply.status(), reply.body());
    }

    /**
     * Transfers leadership and forwards the request to the new leader. For operations that a leader cannot apply to
     * itself.
     */
    AdminReply transferAndForward(AdminRequest request) throws InterruptedException {
        return forwardToLeader(request, transferLeadership(0));
    }

    /**
     * Transfers leadership to {@code memberId}, or to any suitable voter if {@code memberId} is 0.
     *
     * @return this member's Raft status after another member has become the leader
     */
    ReplicationStatus transferLeadership(long memberId) throws InterruptedException {
        DatastoreWaits.awaitResult(node.store().transferLeadership(memberId), "transferring leadership");
        AtomicReference<ReplicationStatus> seen = new AtomicReference<>();
        DatastoreWaits.await("another node to become the leader", () -> {
            ReplicationStatus status = raftStatus.get();
            seen.set(status);
            return status.leaderId() != 0 && status.leaderId() != status.memberId();
        });
        return Objects.requireNonNull(seen.get());
    }

    private AdminClient client(long leaderId) {
        return node.client(leaderId)
                .orElseThrow(() -> new AgentException(
                        ErrorKind.UNREACHABLE,
                        "LEADER_UNKNOWN",
                        "Cannot forward the request to the leader: it has not published an admin API address. Run"
                                + " the command on the leader.",
                        Advice.of("Find the leader: ", Step.of("status"))));
    }
}
