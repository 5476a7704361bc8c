package io.quorlite.internal.kvstore.index;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sums the storage usage of each group of keys in bounded memory. After it has collected twice the requested number of
 * groups, it merges the smaller half of the groups into one total, {@code rest}. A merged group that appears again
 * starts from zero. Not thread-safe.
 */
final class LargestGroups<G> {
    private final int groupsMax;
    private final Map<G, SpaceUsage> groups = new LinkedHashMap<>();
    private SpaceUsage rest = SpaceUsage.NONE;

    LargestGroups(int groupsMax) {
        this.groupsMax = groupsMax;
    }

    void add(G group, SpaceUsage usage) {
        if (groups.size() >= 2L * groupsMax && !groups.containsKey(group)) {
            keepLargest();
        }
        groups.merge(group, usage, SpaceUsage::plus);
    }

    GroupedSpace<G> result() {
        keepLargest();
        return new GroupedSpace<>(Collections.unmodifiableMap(groups), rest);
    }

    private void keepLargest() {
        List<Map.Entry<G, SpaceUsage>> sorted = new ArrayList<>();
        groups.forEach((group, usage) -> sorted.add(Map.entry(group, usage)));
        sorted.sort(Comparator.comparingLong(entry -> -entry.getValue().bytes()));
        groups.clear();
        for (Map.Entry<G, SpaceUsage> entry : sorted) {
            if (groups.size() < groupsMax) {
                groups.put(entry.getKey(), entry.getValue());
            } else {
                rest = rest.plus(entry.getValue());
            }
        }
    }
}
