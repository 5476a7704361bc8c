package io.quorlite.agent.data.restore;

import java.util.ArrayList;
import java.util.List;

/**
 * The numbers of keys that a restore creates, changes and deletes. The component names are JSON fields.
 *
 * @param untouched the number of compared keys in the cluster that stay as they are
 * @param groups the Kubernetes resources with changes, followed by the other keys
 * @param deletedKeys some of the deleted keys; Kubernetes Events come last
 */
public record ChangeSummary(
        long created, long changed, long deleted, long untouched, List<Group> groups, List<String> deletedKeys) {
    enum Kind {
        CREATED,
        CHANGED,
        DELETED
    }

    /**
     * The changes to one Kubernetes resource, or to other keys with a common prefix.
     *
     * @param resource the resource, as in the table {@code kv} of {@code sql --kv}; empty for other keys
     * @param prefix the API server's prefix, or the other keys' first path segment; empty for all remaining keys
     */
    public record Group(String resource, String prefix, long created, long changed, long deleted) {}

    /**
     * Returns a group's name for a table. It includes the API server's prefix if the summary has several API servers.
     */
    public String label(Group group) {
        if (group.resource().isEmpty()) {
            return group.prefix().isEmpty() ? "(other keys)" : group.prefix() + "*";
        }
        boolean several = groups.stream()
                .anyMatch(
                        other -> !other.resource().isEmpty() && !other.prefix().equals(group.prefix()));
        return several ? group.resource() + " in " + group.prefix() : group.resource();
    }

    /** Returns warnings about PersistentVolumes, which can lose their data if only their claims are changed. */
    public List<String> volumeWarnings() {
        List<String> warnings = new ArrayList<>();
        List<Group> claims = groups.stream()
                .filter(group -> group.resource().equals("persistentvolumeclaims"))
                .toList();
        if (claims.stream().anyMatch(group -> group.deleted() > 0)) {
            warnings.add("Deleting a PersistentVolumeClaim deletes its volume's data if the reclaim policy is Delete.");
        }
        if (claims.stream().anyMatch(group -> group.created() > 0)) {
            warnings.add(
                    "A restored PersistentVolumeClaim needs its PersistentVolume, which is not part of a namespace."
                            + " The data in volumes is not restored.");
        }
        return warnings;
    }

    public long total() {
        return created + changed + deleted;
    }
}
