package io.quorlite.etcd.internal.metrics;

import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.replication.Impairment;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The member state that the HTTP health checks ({@code /health}, {@code /livez}, {@code /readyz}) query. */
interface ProbeSource {
    /**
     * Returns a description of each active alarm. For the alarms that etcd also has, the description starts with etcd's
     * name: {@code NOSPACE} or {@code CORRUPT}.
     */
    List<String> alarms();

    /** Returns the partial failures that the member observes. */
    default List<Impairment> impairments() {
        return List.of();
    }

    boolean hasLeader();

    boolean isLearner();

    /**
     * Reads a key at the given consistency level, to check that this member can serve reads. The future fails with the
     * cause if the read fails.
     */
    CompletableFuture<?> read(ReadLevel level);
}
