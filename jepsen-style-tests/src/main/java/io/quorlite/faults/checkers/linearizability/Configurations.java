package io.quorlite.faults.checkers.linearizability;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The configurations that a search has visited. A configuration consists of the linearized completed calls, the
 * linearized calls of unknown outcome, and the model's state. Not thread-safe.
 *
 * <p>If two configurations have the same completed calls and state, the one that used a subset of the other's unknown
 * calls dominates it. Dominated configurations are pruned. Without this rule, each unknown call would double the search
 * space.
 */
final class Configurations<S> {
    private record Key<S>(BitSet completed, S state) {}

    private final Map<Key<S>, List<BitSet>> seen = new HashMap<>();

    /**
     * Records a search configuration as visited, and returns true. Returns false and records nothing if a visited
     * configuration makes this one redundant. That is the case if both have the same completed calls and state, and the
     * visited one's calls of unknown outcome are a subset of {@code unknown}.
     */
    boolean add(BitSet completed, BitSet unknown, S state) {
        Key<S> probe = new Key<>(completed, state);
        List<BitSet> known = seen.get(probe);
        if (known == null) {
            known = new ArrayList<>(1);
            seen.put(new Key<>((BitSet) completed.clone(), state), known);
        }
        for (Iterator<BitSet> each = known.iterator(); each.hasNext(); ) {
            BitSet used = each.next();
            if (contains(unknown, used)) {
                return false;
            }
            if (contains(used, unknown)) {
                each.remove();
            }
        }
        known.add((BitSet) unknown.clone());
        return true;
    }

    private static boolean contains(BitSet whole, BitSet part) {
        if (part.cardinality() > whole.cardinality()) {
            return false;
        }
        for (int bit = part.nextSetBit(0); bit >= 0; bit = part.nextSetBit(bit + 1)) {
            if (!whole.get(bit)) {
                return false;
            }
        }
        return true;
    }
}
