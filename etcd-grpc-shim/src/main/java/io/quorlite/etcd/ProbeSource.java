package io.quorlite.etcd;

import io.quorlite.datastore.ReadLevel;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The member state that the health probes check. */
interface ProbeSource {
    /** Returns the active alarms. An alarm that etcd also has starts with etcd's name for it. */
    List<String> alarms();

    boolean hasLeader();

    boolean isLearner();

    /** Performs a test read at the given level. The future fails with the cause if the read fails. */
    CompletableFuture<?> read(ReadLevel level);
}
