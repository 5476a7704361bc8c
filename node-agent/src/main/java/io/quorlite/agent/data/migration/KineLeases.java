package io.quorlite.agent.data.migration;

import io.quorlite.mvcc.Bytes;

/**
 * Synthesizes lease IDs for kine's keys. Kine has no leases and stores only a TTL per key. Keys with the same TTL are
 * spread over 64 leases, so that they do not all expire in one revision. Stateless.
 */
final class KineLeases {
    private static final int GROUPS = 64;

    private KineLeases() {}

    static long id(long seconds, Bytes key) {
        int hash = EtcdConnection.bytes(key).hashCode(); // keep this hash stable: a resumed copy compares lease IDs
        return seconds <= 0 ? 0 : seconds * GROUPS + Math.floorMod(hash, GROUPS);
    }

    static long ttlSeconds(long lease) {
        return lease / GROUPS;
    }
}
