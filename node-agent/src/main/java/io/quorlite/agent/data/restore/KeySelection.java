package io.quorlite.agent.data.restore;

import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.http.KeyText;
import io.quorlite.node.internal.support.kubernetes.KubernetesKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a partial restore covers. Decides by the key alone, because values may be encrypted. Does no I/O.
 *
 * @param prefixes key prefixes
 * @param namespaces names of Kubernetes namespaces
 * @param etcdPrefixes the prefixes of the API servers whose namespaces are meant, each with a final slash
 * @param keys single keys
 */
public record KeySelection(List<Bytes> prefixes, List<String> namespaces, List<String> etcdPrefixes, Set<Bytes> keys) {
    boolean isEmpty() {
        return keys.isEmpty() && prefixes.isEmpty() && namespaces.isEmpty();
    }

    boolean contains(Bytes key) {
        return keys.contains(key) || prefixes.stream().anyMatch(key::startsWith) || namespaceOf(key) != null;
    }

    /** Returns the selected namespace that the key belongs to or whose Namespace object it is, or null. */
    @Nullable String namespaceOf(Bytes key) {
        if (namespaces.isEmpty()) {
            return null;
        }
        String text = KeyText.of(key);
        for (String etcdPrefix : etcdPrefixes) {
            KubernetesKey parsed = KubernetesKey.of(etcdPrefix, text);
            // A Kubernetes object's name has no slash. If the parsed name has one, the key belongs to another API
            // server, whose prefix is nested in this prefix.
            if (parsed != null && parsed.name() != null && !parsed.name().contains("/")) {
                String namespace = parsed.isNamespace() ? parsed.name() : parsed.namespace();
                if (namespace != null && namespaces.contains(namespace)) {
                    return namespace;
                }
            }
        }
        return null;
    }

    /** Returns prefixes that do not overlap and that cover all selected keys. */
    List<Bytes> scannedPrefixes() {
        SortedSet<Bytes> all = new TreeSet<>(prefixes);
        all.addAll(keys);
        if (!namespaces.isEmpty()) {
            etcdPrefixes.forEach(prefix -> all.add(KeyText.parse(prefix)));
        }
        List<Bytes> disjoint = new ArrayList<>();
        for (Bytes prefix : all) {
            if (disjoint.isEmpty() || !prefix.startsWith(disjoint.get(disjoint.size() - 1))) {
                disjoint.add(prefix);
            }
        }
        return disjoint;
    }
}
