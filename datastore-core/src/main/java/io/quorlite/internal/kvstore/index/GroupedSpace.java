package io.quorlite.internal.kvstore.index;

import java.util.Map;

/**
 * The storage usage (keys, versions and bytes) of each of the largest groups of keys.
 *
 * @param groups ordered by bytes, largest first
 * @param rest the sum of all other groups
 */
public record GroupedSpace<G>(Map<G, SpaceUsage> groups, SpaceUsage rest) {}
