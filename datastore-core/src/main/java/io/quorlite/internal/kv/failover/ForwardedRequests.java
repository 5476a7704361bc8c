package io.quorlite.internal.kv.failover;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The requests that wait for the leader's response. It abandons those whose leader was deposed. Thread-safe. */
public final class ForwardedRequests {
    /** How long an SQL message outlives its leader, which still responds after a planned transfer. */
    static final long SQL_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private record Wait(long term, long graceNanos, CompletableFuture<byte[]> response) {}

    private final Replication replication;
    private final Failover failover;
    private final AtomicLong lastWait = new AtomicLong();
    private final Map<Long, Wait> waits = new ConcurrentSkipListMap<>(); // ordered, so that simulations repeat

    ForwardedRequests(Replication replication, Failover failover) {
        this.replication = replication;
        this.failover = failover;
    }

    /** Sends an idempotent request to the leader. Fails with {@code LEADER_CHANGED} after another leader is known. */
    public CompletableFuture<byte[]> ask(byte[] request) {
        return send(request, 0);
    }

    /** Sends a message of an SQL session like {@link #ask}, but gives a former leader time to respond. */
    public CompletableFuture<byte[]> askSql(byte[] request) {
        return send(request, SQL_GRACE_NANOS);
    }

    private CompletableFuture<byte[]> send(byte[] request, long graceNanos) {
        Wait wait = new Wait(failover.term(), graceNanos, new CompletableFuture<>());
        CompletableFuture<byte[]> sent = replication.askLeader(request);
        long number = lastWait.incrementAndGet();
        waits.put(number, wait);
        var unused = sent.whenComplete((response, failure) -> {
            waits.remove(number);
            if (failure == null) {
                wait.response().complete(response);
            } else {
                wait.response().completeExceptionally(failure);
            }
        });
        return wait.response();
    }

    /** Abandons the requests that wait for a deposed leader. Call it periodically. */
    public void tick() {
        Failover.Leader current = failover.leader();
        long ledNanos = failover.ageNanos(current);
        waits.forEach((number, wait) -> {
            if (wait.term() < current.term() && ledNanos >= wait.graceNanos()) {
                waits.remove(number);
                wait.response()
                        .completeExceptionally(new ReplicationException(Kind.LEADER_CHANGED, "the leader changed"));
            }
        });
    }
}
