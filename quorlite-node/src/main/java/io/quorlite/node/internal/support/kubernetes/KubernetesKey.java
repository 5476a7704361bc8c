package io.quorlite.node.internal.support.kubernetes;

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
public record KubernetesKey(
        String resource,
        @Nullable String namespace,
        @Nullable String name) {
    /** The default of the API server's {@code --etcd-prefix}, with a final slash. */
    public static final String DEFAULT_PREFIX = "/registry/";

    /** The resources whose name in the storage key differs from their name in the API. */
    private static final Map<String, String> RESOURCES = Map.of(
            "minions", "nodes",
            "controllers", "replicationcontrollers",
            "ingress", "ingresses",
            "services/specs", "services",
            "services/endpoints", "endpoints",
            "events.events.k8s.io", "events");

    /** Parses a key, or returns null if it is not a Kubernetes key. */
    public static @Nullable KubernetesKey of(String key) {
        return of(DEFAULT_PREFIX, key);
    }

    /**
     * Parses a key of the API server with the given prefix, which ends with a slash. Returns null for any other key.
     */
    public static @Nullable KubernetesKey of(String prefix, String key) {
        if (!key.startsWith(prefix)) {
            return null;
        }
        String[] parts = key.substring(prefix.length()).split("/");
        if (parts.length == 0 || parts[0].isEmpty()) {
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

    /** Returns whether this is the key of a Namespace object. */
    public boolean isNamespace() {
        return namespace == null && resource.equals("namespaces");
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
