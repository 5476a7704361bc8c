package io.quorlite.node.internal.admin.api;

import org.jspecify.annotations.Nullable;

/**
 * A request to delete Kubernetes events; the body of {@code POST /v1/events/cleanup}. A cleanup takes several requests
 * (steps), each of which deletes a limited number of events.
 *
 * @param dryRun whether to list the events without deleting them
 * @param minTTLToKeepSeconds events with at least this remaining TTL are kept; null to ignore the TTL
 * @param namespace the namespace to clean, or null for all
 * @param prefix the Kubernetes API servers' {@code --etcd-prefix}, or null for their default
 * @param upToRevision events written after this revision are kept; null for no limit
 * @param after the cursor from the previous response, or null in the first request
 */
public record EventsCleanupRequest(
        boolean dryRun,
        @Nullable Long minTTLToKeepSeconds,
        @Nullable String namespace,
        @Nullable String prefix,
        @Nullable Long upToRevision,
        @Nullable String after) {
    public EventsCleanupRequest after(long revision, @Nullable String step) {
        return new EventsCleanupRequest(dryRun, minTTLToKeepSeconds, namespace, prefix, revision, step);
    }
}
