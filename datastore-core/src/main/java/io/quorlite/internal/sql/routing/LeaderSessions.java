package io.quorlite.internal.sql.routing;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.kv.read.LeaderRetries;
import io.quorlite.jdbc.session.internal.remote.HostLimits;
import io.quorlite.jdbc.session.internal.remote.HostedClient;
import io.quorlite.jdbc.session.internal.remote.PollGate;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.ReplicationStatus;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Hosts, on the leader, the SQL sessions of clients connected to other members; see {@link RoutingSession}. Uses
 * threads only while sessions are active. Thread-safe; only {@link #cancelCalls} and {@link #close} block.
 */
public final class LeaderSessions implements AutoCloseable {
    public static final long TICK_MILLIS = 1_000;

    /**
     * The time after which an unreachable member's sessions are closed, because each of their transactions would block
     * all writers until its idle limit.
     */
    private static final long UNREACHABLE_MILLIS = TimeUnit.SECONDS.toMillis(5);

    /** The time in which the calls of a former term may still end by themselves. Their followers wait 500 ms. */
    private static final long FORMER_TERM_MILLIS = 100;

    /** How long a stopping leader waits for the calls that it has cancelled. */
    private static final int CANCEL_MILLIS_MAX = 500;

    private final AtomicInteger unanswered = new AtomicInteger();
    private final Replication replication;
    private final Failover failover;
    private final DatabaseSessions sessions;
    private final WriteDrain drain;
    private final SessionHost host;
    private final Map<Sender, Client> members = new ConcurrentHashMap<>();

    /** A follower in one term of this leader. Its sessions end with that term. */
    private record Sender(long memberId, long term) {}

    private record Client(HostedClient hosted, AtomicBoolean wantsReceipts) {}

    public LeaderSessions(Replication replication, Failover failover, DatabaseSessions sessions, WriteDrain drain) {
        this.replication = replication;
        this.failover = failover;
        this.sessions = sessions;
        this.drain = drain;
        this.host = new SessionHost((id, create) -> sessions.leaderSource(id, null), HostLimits.ofThisProcess());
        host.setPollGate(new PollGate() {
            @Override
            public boolean holdsPolls() {
                return drain.holdsPolls() || !replication.isLeader();
            }

            @Override
            public void pollExpected() {
                drain.pollExpected();
            }
        });
    }

    public CompletableFuture<byte[]> handle(ForwardedSqlRequest request) {
        long term = failover.term();
        // A new leader accepts requests just before Failover learns its term.
        if (failover.isInDoubt(term) || (request.term() != 0 && request.term() != term)) {
            return CompletableFuture.failedFuture(LeaderRetries.notLeader());
        }
        Client client = members.computeIfAbsent(new Sender(request.memberId(), term), this::connect);
        if (request.term() != 0) {
            client.wantsReceipts().set(true); // the follower may see the new cluster version before this member does
        }
        drain.enter();
        unanswered.incrementAndGet();
        return CompletableFuture.completedFuture(request.message())
                .thenCompose(client.hosted()::handle)
                .whenComplete((sent, failure) -> {
                    unanswered.decrementAndGet();
                    drain.leave();
                });
    }

    private Client connect(Sender sender) {
        AtomicBoolean wantsReceipts = new AtomicBoolean();
        var origin = new DrainableSession.Origin(sender.term(), wantsReceipts::get);
        return new Client(host.connect((id, create) -> sessions.leaderSource(id, origin)), wantsReceipts);
    }

    /**
     * Cancels the calls that still run after another member has taken over. Their followers then get a response, before
     * they give up and take the statement for the cause of a hang. Call it several times a second.
     */
    public void closeSessionsOfFormerTerms() {
        if (!members.isEmpty() && failover.leaderAgeMillis() >= FORMER_TERM_MILLIS) {
            members.keySet().stream()
                    .filter(sender -> sender.term() < failover.term())
                    .forEach(this::closeSessionsOf);
        }
    }

    /**
     * Cancels the calls that have outlasted the drain of a stopping leader, and waits for their replies. The peer
     * connections close too soon after the transfer for {@link #closeSessionsOfFormerTerms}.
     */
    public void cancelCalls() {
        if (drain.hasTimedOut()) {
            host.closeRunningSessions();
            for (int waited = 0; waited < CANCEL_MILLIS_MAX && unanswered.get() > 0; waited++) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }
    }

    /** Closes abandoned sessions: idle ones, those of unreachable members, and those of an ended leadership. */
    public void tick() {
        if (members.isEmpty()) {
            return;
        }
        host.closeIdleSessions();
        // The role and the term come from one status. A session of a later term has begun since that status was read.
        ReplicationStatus status = replication.status();
        long firstOpenTerm = status.isLeader() ? status.term() : status.term() + 1;
        members.keySet().stream()
                .filter(sender -> sender.term() < firstOpenTerm)
                .forEach(this::closeSessionsOf);
        for (MemberProgress progress : replication.progress()) {
            // A follower's silentMillis is Long.MAX_VALUE until its first response to a new leader.
            if (progress.silentMillis() > UNREACHABLE_MILLIS
                    && failover.term() == status.term()
                    && failover.leaderAgeMillis() > UNREACHABLE_MILLIS) {
                closeSessionsOf(new Sender(progress.memberId(), status.term()));
            }
        }
    }

    private void closeSessionsOf(Sender sender) {
        Client gone = members.remove(sender);
        if (gone != null) {
            gone.hosted().close();
        }
    }

    @Override
    public void close() {
        host.close();
    }
}
