package io.quorlite.spring;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.internal.support.Futures;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The result of a health check, independent of the version of Spring Boot. */
record NodeHealth(String status, Map<String, ?> details) {
    private static final long TIMEOUT_SECONDS = 2;

    /**
     * Checks whether a linearizable read succeeds. An alarm is only a detail, because it would take all instances out
     * of service at once.
     */
    static NodeHealth of(Datastore store) {
        try {
            var unused = store.checkLinearizable()
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
            DatastoreStatus status = store.status();
            return new NodeHealth(
                    "UP", Map.of("role", status.replication().role().name(), "alarms", status.alarms()));
        } catch (CompletionException | DatastoreException e) {
            return new NodeHealth(
                    "DOWN",
                    Map.of(
                            "error",
                            e.getCause() instanceof TimeoutException
                                    ? "no quorum has confirmed a read within " + TIMEOUT_SECONDS + " s"
                                    : String.valueOf(Futures.unwrap(e).getMessage())));
        }
    }
}
