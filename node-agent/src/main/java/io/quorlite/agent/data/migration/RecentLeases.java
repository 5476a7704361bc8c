package io.quorlite.agent.data.migration;

import java.util.LinkedHashMap;
import java.util.Map;

/** An LRU cache from lease ID to its TTL. Not thread-safe. */
final class RecentLeases extends LinkedHashMap<Long, Long> {
    private static final long serialVersionUID = 1;
    private static final int LEASES_MAX = 50_000;

    RecentLeases() {
        super(16, 0.75f, true);
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<Long, Long> eldest) {
        return size() > LEASES_MAX;
    }
}
