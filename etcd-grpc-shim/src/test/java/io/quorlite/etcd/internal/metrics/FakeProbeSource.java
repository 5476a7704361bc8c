package io.quorlite.etcd.internal.metrics;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.replication.Impairment;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A member whose state the test sets. */
public final class FakeProbeSource implements ProbeSource {
    volatile List<String> alarms = List.of();
    public volatile boolean leader = true;
    volatile boolean learner;
    volatile List<Impairment> impairments = List.of();
    volatile @Nullable DatastoreException linearizableFailure;

    @Override
    public List<String> alarms() {
        return alarms;
    }

    @Override
    public List<Impairment> impairments() {
        return impairments;
    }

    @Override
    public boolean hasLeader() {
        return leader;
    }

    @Override
    public boolean isLearner() {
        return learner;
    }

    @Override
    public CompletableFuture<?> read(ReadLevel level) {
        DatastoreException failure = linearizableFailure;
        return level == ReadLevel.LINEARIZABLE && failure != null
                ? CompletableFuture.failedFuture(failure)
                : CompletableFuture.completedFuture(null);
    }
}
