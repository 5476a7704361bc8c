package io.quorlite.node.internal.admin.routes;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.node.internal.admin.api.EventsCleanupRequest;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Determines the key ranges in which Kubernetes API servers store events, and selects the events that a cleanup
 * deletes. Does no I/O.
 */
final class StoredEvents {
    static final String DEFAULT_PREFIX = "/registry";

    /** The key prefixes of events, with and without the API group, in key order. */
    private static final List<String> RESOURCES = List.of("/events.events.k8s.io/", "/events/");

    private static final Pattern NAMESPACE = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    private StoredEvents() {}

    /**
     * A Kubernetes event that a range read found in the store.
     *
     * @param lease the ID of the lease that the event is attached to, or 0
     * @param bytes the size of its key and value
     */
    record Found(Bytes key, long modRevision, long lease, long bytes) {
        /** Returns the namespace, which is the second-to-last segment of the key. */
        String namespace() {
            String[] parts = text(key).split("/");
            return parts.length < 2 ? "" : parts[parts.length - 2];
        }
    }

    /**
     * Returns, in key order, the ranges of Kubernetes event keys that a cleanup request has yet to scan after its
     * cursor.
     *
     * @throws AgentException if the namespace or cursor is malformed, because it could match more keys than intended
     */
    static List<KeyRange> ranges(EventsCleanupRequest request) {
        String namespace = request.namespace();
        if (namespace != null && !NAMESPACE.matcher(namespace).matches()) {
            throw new AgentException(
                    ErrorKind.USAGE, "NAMESPACE", "'" + namespace + "' is not a valid Kubernetes namespace name.", "");
        }
        Bytes after = request.after() == null ? Bytes.EMPTY : decode(request.after());
        List<KeyRange> ranges = new ArrayList<>();
        for (String resource : RESOURCES) {
            String start = prefix(request.prefix()) + resource + (namespace == null ? "" : namespace + "/");
            KeyRange all = KeyRange.prefix(Bytes.utf8(start));
            KeyRange left = after.compareTo(all.from()) < 0 ? all : new KeyRange(after.successor(), all.to(), false);
            if (!left.isEmpty()) {
                ranges.add(left);
            }
        }
        return ranges;
    }

    /**
     * Normalizes an {@code --etcd-prefix} value as a Kubernetes API server does, ignoring leading and trailing slashes.
     */
    private static String prefix(@Nullable String given) {
        String bare = (given == null ? DEFAULT_PREFIX : given).replaceAll("^/+|/+$", "");
        return bare.isEmpty() ? "" : "/" + bare;
    }

    /**
     * Returns the Kubernetes events in {@code found} that the cleanup request's revision and TTL filters select for
     * deletion.
     *
     * @param secondsLeft the remaining TTL by lease ID; used only if the request filters by TTL
     */
    static List<Found> toDelete(List<Found> found, EventsCleanupRequest request, Map<Long, Long> secondsLeft) {
        Long upTo = request.upToRevision();
        Long keep = request.minTTLToKeepSeconds();
        return found.stream()
                .filter(event -> upTo == null || event.modRevision() <= upTo)
                .filter(event -> keep == null || secondsLeft.getOrDefault(event.lease(), Long.MAX_VALUE) < keep)
                .toList();
    }

    static String text(Bytes key) {
        return new String(key.unsafeArray(), StandardCharsets.UTF_8);
    }

    /** Encodes a key as a cursor in URL-safe Base64. */
    static String encode(Bytes key) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(key.unsafeArray());
    }

    private static Bytes decode(String text) {
        try {
            return Bytes.wrap(Base64.getUrlDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "MALFORMED",
                    "Invalid cursor: 'after' must be the 'next' value of a previous response.",
                    "");
        }
    }
}
