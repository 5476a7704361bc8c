package io.quorlite.internal.raft.jraft;

import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.raft.transport.PeerListener;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.support.Loggers;
import io.quorlite.sofajraft.rpc.Connection;
import io.quorlite.sofajraft.rpc.impl.ConnectionClosedEventListener;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The logical connections that SOFAJRaft sees: one per member, regardless of how often that member reconnects.
 *
 * <p>For each pair of peers, SOFAJRaft numbers the AppendEntries requests and sends the responses in that order. It
 * discards the numbering when the connection closes. If every closed socket were reported, a late response could take
 * another response's number in the new sequence, and all later responses would wait forever. A close is therefore
 * reported only after the member has been disconnected so long that none of its requests can still be in flight.
 *
 * <p>If a response is lost anyway, the later ones are never sent and the member's log stalls. So if requests keep
 * arriving and no response is sent for a long time, both the numbering and the connection are reset.
 */
final class PeerContexts implements PeerListener {
    private static final Logger LOG = Loggers.getLogger(PeerContexts.class);

    private static final long DISCONNECTED_MILLIS = 5_000;

    /**
     * The time after which a leader's connection is reset if its AppendEntries requests keep arriving but none is
     * answered. Far longer than a write to a healthy disk takes.
     */
    static final long STALLED_MILLIS = 15_000;

    private final PeerTransport transport;
    private final long stalledNanos;
    private final List<ConnectionClosedEventListener> listeners = new CopyOnWriteArrayList<>();
    private final Map<Long, MemberConnection> connections = new ConcurrentHashMap<>();

    PeerContexts(PeerTransport transport, long stalledMillis) {
        this.transport = transport;
        this.stalledNanos = TimeUnit.MILLISECONDS.toNanos(stalledMillis);
    }

    void add(ConnectionClosedEventListener listener) {
        listeners.add(listener);
    }

    MemberConnection of(long memberId) {
        MemberConnection connection = connections.get(memberId);
        return connection != null ? connection : connections.computeIfAbsent(memberId, MemberConnection::new);
    }

    @Override
    public void inboundDisconnected(long memberId) {
        disconnected(memberId);
    }

    @Override
    public void disconnected(long memberId) {
        transport.runOnEventThreadAfter(DISCONNECTED_MILLIS, () -> {
            if (!transport.hasConnection(memberId)) {
                drop(memberId);
            }
        });
    }

    /** Closes the logical connections of all members, which stops SOFAJRaft's threads for them. */
    void dropAll() {
        connections.keySet().forEach(this::drop);
    }

    private void drop(long memberId) {
        MemberConnection connection = connections.remove(memberId);
        if (connection != null) {
            for (ConnectionClosedEventListener listener : listeners) {
                listener.onClosed(MemberIds.text(memberId), connection);
            }
        }
    }

    final class MemberConnection implements Connection {
        private final long memberId;
        private final Map<String, Object> attributes = new ConcurrentHashMap<>();
        private final VoteOrdering voteOrdering = new VoteOrdering();
        private int unanswered; // guarded by this, like lastProgressNanos
        private long lastProgressNanos; // the time of the last response, or of the first request after an idle period

        MemberConnection(long memberId) {
            this.memberId = memberId;
        }

        VoteOrdering voteOrdering() {
            return voteOrdering;
        }

        /**
         * Records the arrival of an AppendEntries request with entries. Resets the connection if such requests have
         * gone unanswered for too long.
         */
        void began() {
            boolean stalled;
            synchronized (this) {
                long now = System.nanoTime();
                if (unanswered == 0) {
                    lastProgressNanos = now;
                }
                unanswered++;
                stalled = now - lastProgressNanos > stalledNanos;
                if (stalled) {
                    unanswered = 0;
                }
            }
            if (stalled) {
                LOG.warn("responses to member {} have stalled; resetting its connection", MemberIds.text(memberId));
                transport.runOnEventThread(() -> drop(memberId));
                close();
            }
        }

        /**
         * Records that an AppendEntries request with entries was answered, which shows that responses have not stalled.
         */
        synchronized void answered() {
            unanswered = Math.max(0, unanswered - 1);
            lastProgressNanos = System.nanoTime();
        }

        @Override
        public @Nullable Object getAttribute(String key) {
            return attributes.get(key);
        }

        @Override
        public void setAttribute(String key, Object value) {
            attributes.put(key, value);
        }

        @Override
        public @Nullable Object setAttributeIfAbsent(String key, Object value) {
            return attributes.putIfAbsent(key, value);
        }

        /** Closes the socket. SOFAJRaft calls this if too many responses are queued behind an earlier one. */
        @Override
        public void close() {
            transport.disconnect(memberId, "too many responses were queued, or responses had stalled");
        }
    }
}
