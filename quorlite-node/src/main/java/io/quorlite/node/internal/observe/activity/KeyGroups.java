package io.quorlite.node.internal.observe.activity;

import io.quorlite.node.internal.support.kubernetes.KubernetesKey;
import io.quorlite.node.internal.support.kubernetes.KubernetesLayout;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Assigns keys to the prefixes and namespaces that {@code top} shows. A Kubernetes key belongs to the prefix of its
 * resource, and any other key to its first two directory levels. The methods take a <em>directory</em>: the text of a
 * key up to and including its last slash. Does no I/O.
 */
public final class KeyGroups {
    /**
     * The minimum share of its parent {@code /a/} that a prefix such as {@code /a/b/} needs to get its own row. The
     * second level of a smaller prefix is usually an ID.
     */
    static final double SHARE_MIN = 0.01;

    private final KubernetesLayout layout;

    /**
     * The prefix, namespace, client or database that one row of a {@code top} table describes.
     *
     * @param name a prefix, which is empty for keys without a slash; a namespace; or the name of a client or database
     * @param resource the Kubernetes resource that a prefix stores, or null
     * @param apiServer the {@code --etcd-prefix} of a resource's or namespace's API server, or null
     */
    public record Group(
            String name,
            @Nullable String resource,
            @Nullable String apiServer) {
        static Group of(String name) {
            return new Group(name, null, null);
        }
    }

    /** @param apiServers the prefixes of Kubernetes API servers, besides the default one */
    KeyGroups(List<String> apiServers) {
        this.layout = new KubernetesLayout(apiServers);
    }

    Group prefixOf(String directory) {
        KubernetesLayout.Located located = locate(directory);
        if (located == null) {
            return Group.of(levels(directory, 2));
        }
        KubernetesKey key = located.key();
        int below = key.namespace() == null ? 0 : (key.namespace() + key.name()).length();
        return new Group(directory.substring(0, directory.length() - below), key.resource(), located.etcdPrefix());
    }

    /** Returns the Kubernetes namespace of a directory, or null if it has none. */
    @Nullable Group namespaceOf(String directory) {
        KubernetesLayout.Located located = locate(directory);
        String namespace = located == null ? null : located.key().namespace();
        return located == null || namespace == null ? null : new Group(namespace, null, located.etcdPrefix());
    }

    /**
     * Determines a directory's Kubernetes resource and namespace by parsing a dummy key in it, {@code directory + "x"}.
     * Returns null if that would not be the key of a Kubernetes object.
     */
    private KubernetesLayout.@Nullable Located locate(String directory) {
        KubernetesLayout.Located located = layout.locate(directory + "x");
        return located == null || located.key().name() == null ? null : located;
    }

    /** Returns the first {@code depth} path segments of a key prefix. A leading slash does not count as a segment. */
    static String levels(String directory, int depth) {
        int slash = 0;
        for (int level = 0; level < depth && slash >= 0; level++) {
            slash = directory.indexOf('/', slash + 1);
        }
        return slash < 0 ? directory : directory.substring(0, slash + 1);
    }

    /**
     * Merges each prefix into its first-level parent if it has less than {@link #SHARE_MIN} of that parent's total.
     * Kubernetes resources are never merged.
     */
    static <T> Map<Group, T> foldSmall(Map<Group, T> prefixes, BinaryOperator<T> sum, ToDoubleFunction<T> weight) {
        Map<String, Double> totals = new HashMap<>();
        prefixes.forEach(
                (group, value) -> totals.merge(levels(group.name(), 1), weight.applyAsDouble(value), Double::sum));
        Map<Group, T> folded = new HashMap<>();
        prefixes.forEach((group, value) -> {
            String first = levels(group.name(), 1);
            boolean small = group.resource() == null
                    && weight.applyAsDouble(value) < SHARE_MIN * totals.getOrDefault(first, 0.0);
            folded.merge(small ? Group.of(first) : group, value, sum);
        });
        return folded;
    }

    /**
     * Sums the per-prefix values, such as traffic or storage, by the Kubernetes API server that owns each prefix.
     * Returns an empty map unless there are several API servers.
     */
    static <T> Map<Group, T> byApiServer(Map<Group, T> prefixes, BinaryOperator<T> sum) {
        Map<Group, T> servers = new HashMap<>();
        prefixes.forEach((group, value) -> {
            if (group.apiServer() != null) {
                servers.merge(Group.of(group.apiServer()), value, sum);
            }
        });
        return servers.size() > 1 ? servers : Map.of();
    }
}
