package io.quorlite.node.internal.admin.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to one {@link EventsCleanupRequest}: the Kubernetes events that it deleted, or would delete in a dry
 * run.
 *
 * @param revision the store's revision when the events were listed
 * @param next the cursor for the next request, or null if the cleanup is complete
 */
public record EventsStep(
        boolean dryRun,
        long revision,
        List<Event> events,
        @Nullable String next) {
    /**
     * A deleted Kubernetes event.
     *
     * @param bytes the size of its key and value
     */
    public record Event(String namespace, String key, long bytes) {}
}
