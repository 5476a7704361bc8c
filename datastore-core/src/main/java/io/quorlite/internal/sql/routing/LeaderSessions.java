package io.quorlite.internal.sql.routing;

import io.quorlite.jdbc.session.internal.remote.HostLimits;
import io.quorlite.jdbc.session.internal.remote.HostedClient;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.Replication;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Hosts, on the leader, the SQL sessions of clients connected to other members; see {@link RoutingSession}. Uses threads
 * only while sessions are active. Thread-safe; only {@link #close} blocks.
 */
public final class LeaderSessions implements AutoCloseable {
    public static final long TICK_MILLIS = 1_000;

    /**
     * The time after which an unreachable member's sessions are closed, because each of their transactions would
     * block all writers until its idle limit.
     */
    private static final long UNREACHABLE_MILLIS = TimeUnit.SECONDS.toMillis(5);

    private final Replication replication;
    private final SessionHost host;
    private final Map<Long, HostedClient> members = new ConcurrentHashMap<>();

    /**
     * Creates the host of forwarded SQL sessions.
     *
     * @param databases looks up this member's databases by the database id that a follower sends
     */
    public LeaderSessions(Replication replication, SessionHost.Databases databases) {
        this.replication = replication;
        this.host = new SessionHost(databases, HostLimits.ofThisProcess());
    }

    public CompletableFuture<byte[]> handle(ForwardedSqlRequest request) {
        return members.computeIfAbsent(request.memberId(), id -> host.connect()).handle(request.message());
    }

    /**
     * Closes abandoned sessions: idle ones, those of unreachable members, and all if this member is no longer the
     * leader.
     */
    public void tick() {
        if (members.isEmpty()) {
            return;
        }
        host.closeIdleSessions();
        if (!replication.status().isLeader()) { // clients now use the new leader
            members.keySet().forEach(this::closeSessionsOf);
            return;
        }
        for (MemberProgress progress : replication.progress()) {
            if (progress.silentMillis() > UNREACHABLE_MILLIS) {
                closeSessionsOf(progress.memberId());
            }
        }
    }

    private void closeSessionsOf(long memberId) {
        HostedClient gone = members.remove(memberId);
        if (gone != null) {
            gone.close();
        }
    }

    @Override
    public void close() {
        host.close();
    }
}
