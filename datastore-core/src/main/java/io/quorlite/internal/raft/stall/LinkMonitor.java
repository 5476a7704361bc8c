package io.quorlite.internal.raft.stall;

import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.datastore.internal.replication.Impairment.Kind;
import io.quorlite.internal.raft.membership.Incarnations;
import io.quorlite.internal.raft.membership.Membership;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.replication.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the members that this member cannot dial, cannot reach at all, or rejects. Not thread-safe. */
public final class LinkMonitor {
    /** The age at which a missing connection is reported. Reconnecting after a peer's restart takes less. */
    private static final long REPORTED_MILLIS = 3_000;

    private final long selfId;
    private final PeerTransport transport;
    private final Membership membership;
    private final Incarnations incarnations;
    private final Map<Long, StallClock> clocks = new HashMap<>();

    public LinkMonitor(PeerTransport transport, Membership membership, Incarnations incarnations) {
        this.selfId = transport.config().memberId();
        this.transport = transport;
        this.membership = membership;
        this.incarnations = incarnations;
    }

    /** Adds the impaired links to {@code found}. Call it every {@link StallClock#TICK_MILLIS}. */
    void observe(List<Impairment> found) {
        List<Member> members = membership.members();
        if (clocks.size() >= members.size()) {
            clocks.keySet().retainAll(members.stream().map(Member::id).toList());
        }
        for (Member peer : members) {
            if (peer.id() != selfId) {
                observe(peer, found);
            }
        }
    }

    private void observe(Member peer, List<Impairment> found) {
        Kind kind = kindOf(peer.id());
        long millis = clocks.computeIfAbsent(peer.id(), id -> new StallClock())
                .observe(kind == null ? 0 : kind.ordinal() + 1);
        if (kind == Kind.HISTORY_CONFLICT || (kind != null && millis >= REPORTED_MILLIS)) {
            found.add(new Impairment(kind, peer.id(), Duration.ofMillis(millis), describe(kind, peer)));
        }
    }

    private @Nullable Kind kindOf(long peerId) {
        if (transport.isConnected(peerId)) {
            return null;
        }
        if (transport.isReachable(peerId)) {
            return Kind.PORT_BLOCKED;
        }
        return incarnations.conflictWith(peerId) == null ? Kind.PEER_UNREACHABLE : Kind.HISTORY_CONFLICT;
    }

    private String describe(Kind kind, Member peer) {
        String where = peer.name() + " at " + peer.peerAddress();
        return switch (kind) {
            case PORT_BLOCKED ->
                "cannot connect to " + where + ", although " + peer.name()
                        + " connects in the other direction. Check the firewall and that address";
            case HISTORY_CONFLICT -> "cannot work with " + where + ": " + incarnations.conflictWith(peer.id());
            default -> "has no connection with " + where + " in either direction";
        };
    }
}
