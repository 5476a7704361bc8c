package io.quorlite.agent.kvsql;

import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The resource, namespace and name in a Kubernetes storage key. Does no I/O.
 *
 * @param resource the resource as kubectl names it, with its group if the key has one, such as
 *     {@code widgets.example.com}
 * @param namespace null for a cluster-scoped object
 */
record KubernetesKey(
        String resource,
        @Nullable String namespace,
        @Nullable String name) {
    private static final String PREFIX = "/registry/";

    /** The resources whose name in the storage key differs from their name in the API. */
    private static final Map<String, String> RESOURCES = Map.of(
            "minions", "nodes",
            "controllers", "replicationcontrollers",
            "ingress", "ingresses",
            "services/specs", "services",
            "services/endpoints", "endpoints",
            "events.events.k8s.io", "events");

    /** Parses a key, or returns null if it is not a Kubernetes key. */
    static @Nullable KubernetesKey of(String key) {
        if (!key.startsWith(PREFIX)) {
            return null;
        }
        String[] parts = key.substring(PREFIX.length()).split("/");
        if (parts[0].isEmpty()) {
            return null;
        }
        String two = parts.length > 1 ? parts[0] + "/" + parts[1] : parts[0];
        if (RESOURCES.containsKey(two)) {
            return named(RESOURCES.getOrDefault(two, two), parts, 2);
        }
        if (RESOURCES.containsKey(parts[0])) {
            return named(RESOURCES.getOrDefault(parts[0], parts[0]), parts, 1);
        }
        boolean grouped = parts[0].contains(".") && parts.length > 1;
        return grouped ? named(parts[1] + "." + parts[0], parts, 2) : named(parts[0], parts, 1);
    }

    private static KubernetesKey named(String resource, String[] parts, int from) {
        int left = parts.length - from;
        if (left < 2) {
            return new KubernetesKey(resource, null, left < 1 ? null : parts[from]);
        }
        String name = String.join("/", Arrays.copyOfRange(parts, from + 1, parts.length));
        return new KubernetesKey(resource, parts[from], name);
    }
}
