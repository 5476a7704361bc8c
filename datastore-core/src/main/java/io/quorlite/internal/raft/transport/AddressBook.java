package io.quorlite.internal.raft.transport;

import io.quorlite.replication.PeerAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps member IDs to peer addresses. Thread-safe. A changed address applies from the next connection attempt;
 * established connections are unaffected.
 */
public final class AddressBook {
    private final Map<Long, PeerAddress> addresses = new ConcurrentHashMap<>();

    public void put(long memberId, PeerAddress address) {
        addresses.put(memberId, address);
    }

    public void remove(long memberId) {
        addresses.remove(memberId);
    }

    public @Nullable PeerAddress get(long memberId) {
        return addresses.get(memberId);
    }
}
