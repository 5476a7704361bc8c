package io.quorlite.benchmarks.headline;

import java.util.List;

/**
 * A fixed amount of work in the shapes scenario.
 *
 * @param name the shape's name in {@code storageload}
 * @param row the name of its row in the results table
 */
record LoadShape(String name, String row) {
    /** The number of keys, from which the load generator derives the other amounts. */
    static final int KEYS = 50_000;

    static final List<LoadShape> SCHEDULE = List.of(
            new LoadShape("fill", "first 50,000 puts of 4 KB"),
            new LoadShape("gets", "50,000 scattered gets"),
            new LoadShape("lists", "nine lists of 200 MB at once"),
            new LoadShape("keys-only", "30 keys-only lists"),
            new LoadShape("counts", "1,000 counts"),
            new LoadShape("newest", "10 sorted lists with a limit"),
            new LoadShape("catch-up", "100 watches that catch up"),
            new LoadShape("snapshot", "snapshot"),
            new LoadShape("hash", "hash"),
            new LoadShape("delete", "deleting all keys under a watch"),
            new LoadShape("compact", "physical compaction"),
            new LoadShape("defragment", "defragmentation"),
            new LoadShape("large-values", "200 puts of 1 MiB from 100 clients"),
            new LoadShape("fan-out", "300 puts for 1,000 watches"),
            new LoadShape("lease-expiry", "10,000 leases that expire"),
            new LoadShape("locks", "1,000 lock handovers"),
            new LoadShape("connections", "1,500 TLS connections, cold"),
            new LoadShape("connections", "1,500 TLS connections, warm"));
}
