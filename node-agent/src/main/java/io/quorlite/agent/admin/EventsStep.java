package io.quorlite.agent.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The events that one cleanup step deleted, or would delete in a dry run.
 *
 * @param revision the store's revision when the events were listed
 * @param next the cursor for the next step, or null after the last step
 */
public record EventsStep(
        boolean dryRun,
        long revision,
        List<Event> events,
        @Nullable String next) {
    /**
     * A deleted event.
     *
     * @param bytes the size of its key and value
     */
    public record Event(String namespace, String key, long bytes) {}
}
