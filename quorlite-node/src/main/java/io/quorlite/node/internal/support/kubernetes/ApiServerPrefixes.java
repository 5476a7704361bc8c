package io.quorlite.node.internal.support.kubernetes;

import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.http.KeyText;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the prefixes under which Kubernetes API servers store their objects (their {@code --etcd-prefix}), by two keys
 * that every API server creates. Not thread-safe.
 */
public final class ApiServerPrefixes {
    private static final String SYSTEM_NAMESPACE = "namespaces/kube-system";
    private static final String NODE_PORTS = "ranges/servicenodeports";
    private static final int PREFIXES_MAX = 1_000;

    private final Set<String> withNamespace = new TreeSet<>();
    private final Set<String> withPorts = new HashSet<>();

    public void add(Bytes key) {
        add(key, SYSTEM_NAMESPACE, withNamespace);
        add(key, NODE_PORTS, withPorts);
    }

    private static void add(Bytes key, String suffix, Set<String> prefixes) {
        int start = key.length() - suffix.length();
        if (start < 1 || key.at(start - 1) != '/' || prefixes.size() >= PREFIXES_MAX) {
            return;
        }
        for (int i = 0; i < suffix.length(); i++) {
            if (key.at(start + i) != suffix.charAt(i)) {
                return;
            }
        }
        prefixes.add(KeyText.of(Bytes.wrap(Arrays.copyOf(key.unsafeArray(), start))));
    }

    /** Returns the prefixes, sorted. Each ends with a slash. */
    public List<String> found() {
        return withNamespace.stream().filter(withPorts::contains).toList();
    }
}
