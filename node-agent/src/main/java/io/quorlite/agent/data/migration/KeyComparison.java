package io.quorlite.agent.data.migration;

/**
 * The result of comparing source and target key by key after a copy.
 *
 * @param revision the source's revision at the comparison
 * @param keys the number of keys with equal value and lease in both stores
 * @param expired the number of keys whose lease has expired in one of the stores in the meantime
 * @param changed the keys that changed at the source after they were copied
 * @param wrong the keys that differ for any other reason
 */
public record KeyComparison(long revision, long keys, long expired, KeySample changed, KeySample wrong) {
    public boolean isEqual() {
        return changed.isEmpty() && wrong.isEmpty();
    }
}
