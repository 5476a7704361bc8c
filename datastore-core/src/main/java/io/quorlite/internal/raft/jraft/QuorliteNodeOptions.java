package io.quorlite.internal.raft.jraft;

import io.grpc.netty.shaded.io.netty.util.concurrent.GlobalEventExecutor;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.sofajraft.option.NodeOptions;
import io.quorlite.sofajraft.util.concurrent.DefaultFixedThreadsExecutorGroup;
import io.quorlite.sofajraft.util.concurrent.SingleThreadExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * SOFAJRaft's node options, extended with the node's transport. SOFAJRaft passes them to {@link NettyRpcClient}, so
 * that each node in a process uses its own transport.
 */
public final class QuorliteNodeOptions extends NodeOptions {
    private final @Nullable PeerTransport transport;
    private final ElectionBackoff backoff;
    private final ReplicationListener replication;
    private final PeerResponses responses = new PeerResponses();
    private LongSupplier newestTerm = () -> 0;

    /**
     * Creates the options of one node.
     *
     * @param transport null for a single-node cluster without networking
     * @param backoff adapts the election and vote timeouts
     * @param replication receives replication events
     */
    public QuorliteNodeOptions(
            @Nullable PeerTransport transport, ElectionBackoff backoff, ReplicationListener replication) {
        this.transport = transport;
        this.backoff = backoff;
        this.replication = replication;
        // Set an executor for AppendEntries responses even if the node has no transport, because SOFAJRaft would
        // otherwise start threads of its own for them.
        ResponseExecutor loop =
                new ResponseExecutor(transport == null ? GlobalEventExecutor.INSTANCE : transport.eventLoop());
        setAppendEntriesExecutors(new DefaultFixedThreadsExecutorGroup(new SingleThreadExecutor[] {loop}));
    }

    /**
     * Sets the source of the node's current term.
     *
     * @param term supplies the newest stored term, or that term plus one if the node has resigned its leadership. The
     *     node stores a term before it follows that term's leader. Must not block
     */
    public void setNewestTerm(LongSupplier term) {
        newestTerm = term;
    }

    /** Returns whether the node has moved past {@code term}, so that its log may contain a later leader's entries. */
    boolean isTermOver(long term) {
        return newestTerm.getAsLong() > term;
    }

    public @Nullable PeerTransport transport() {
        return transport;
    }

    /**
     * Returns the election timeout as adjusted by {@link ElectionBackoff}. SOFAJRaft also uses it as the time for which
     * a follower trusts an unresponsive leader.
     */
    @Override
    public int getElectionTimeoutMs() {
        return backoff.effectiveElectionMillis(super.getElectionTimeoutMs());
    }

    /** Returns how long a leader stays in office without responses from a quorum, in milliseconds. */
    @Override
    public int getLeaderLeaseTimeoutMs() {
        return ElectionBackoff.UNRESPONSIVE_TIMEOUTS * super.getLeaderLeaseTimeoutMs();
    }

    /**
     * Returns the timeout for the response to an RPC, in nanoseconds. SOFAJRaft's heartbeat timeout of half an election
     * timeout is extended, so that a slow response still shows that the follower is alive.
     *
     * @param engineMillis SOFAJRaft's own timeout for the RPC
     */
    long responseTimeoutNanos(EngineMessage kind, long engineMillis) {
        long electionMillis = super.getElectionTimeoutMs();
        return switch (kind) {
            case REQUEST_VOTE -> backoff.withBackoff(TimeUnit.MILLISECONDS.toNanos(electionMillis));
            case APPEND_ENTRIES ->
                TimeUnit.MILLISECONDS.toNanos(
                        Math.max(engineMillis, ElectionBackoff.UNRESPONSIVE_TIMEOUTS * electionMillis / 2));
            default -> TimeUnit.MILLISECONDS.toNanos(engineMillis);
        };
    }

    ElectionBackoff backoff() {
        return backoff;
    }

    /** Returns the progress of the other members, as observed while this member is the leader. */
    public PeerResponses responses() {
        return responses;
    }

    ReplicationListener replication() {
        return replication;
    }

    /** Replaces SOFAJRaft's validation, which needs a class of its default transport. */
    @Override
    public void validate() {
        requireText("logUri", getLogUri());
        requireText("raftMetaUri", getRaftMetaUri());
        if (getFsm() == null) {
            throw new IllegalArgumentException("the SOFAJRaft node options specify no state machine");
        }
    }

    private static void requireText(String name, @Nullable String text) {
        if (text == null || text.isBlank()) {
            throw new IllegalArgumentException("the SOFAJRaft node option " + name + " must not be blank");
        }
    }
}
