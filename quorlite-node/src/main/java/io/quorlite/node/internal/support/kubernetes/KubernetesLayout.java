package io.quorlite.node.internal.support.kubernetes;

import io.quorlite.node.internal.support.http.KeyText;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses the keys of several API servers. The default prefix, {@code /registry/}, is always included. Does no I/O. */
public final class KubernetesLayout {
    private final List<String> longestFirst;

    /** A Kubernetes key, and the prefix of the API server that stores it. */
    public record Located(String etcdPrefix, KubernetesKey key) {}

    public KubernetesLayout(List<String> etcdPrefixes) {
        longestFirst = Stream.concat(etcdPrefixes.stream(), Stream.of(KubernetesKey.DEFAULT_PREFIX))
                .distinct()
                .sorted(Comparator.comparing(String::length).reversed())
                .toList();
    }

    /** Parses a key that is encoded with {@link KeyText}. Returns null if no API server stores the key. */
    public @Nullable Located locate(String key) {
        for (String prefix : longestFirst) {
            KubernetesKey parsed = KubernetesKey.of(prefix, key);
            if (parsed != null) {
                return new Located(prefix, parsed);
            }
        }
        return null;
    }
}
