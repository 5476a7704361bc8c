package io.quorlite.etcd.internal.metrics;

import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.replication.ReplicationStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Supplies the HTTP health checks ({@code /health}, {@code /livez}, {@code /readyz}) with the state of a
 * {@link MemberStore}. Thread-safe.
 */
public record StoreProbes(MemberStore store) implements ProbeSource {
    private static final Op.Range ANY_READ = Op.Range.of(KeyRange.single(Bytes.utf8("health")), 0, 1);

    @Override
    public List<String> alarms() {
        return store.status().alarms();
    }

    @Override
    public List<Impairment> impairments() {
        return store.impairments();
    }

    @Override
    public boolean hasLeader() {
        return store.status().replication().leaderId() != 0;
    }

    @Override
    public boolean isLearner() {
        return store.status().replication().role() == ReplicationStatus.Role.LEARNER;
    }

    @Override
    public CompletableFuture<?> read(ReadLevel level) {
        return store.range(ANY_READ, level);
    }
}
