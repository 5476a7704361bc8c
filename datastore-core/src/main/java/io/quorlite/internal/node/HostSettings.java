package io.quorlite.internal.node;

import io.quorlite.internal.kv.state.AuthTokens;
import io.quorlite.internal.raft.transport.PeerPort;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The member settings that only Quorlite's own node agent can set.
 *
 * @param peerPort replaces the configured peer listen address and peer security, or null to use those. With a peer
 *     port, as in etcd, only the membership API changes the member's advertised peer address
 * @param authTokenLifetime how long a simple auth token stays valid without being used
 */
public record HostSettings(@Nullable PeerPort peerPort, Duration authTokenLifetime) {
    public static final HostSettings DEFAULT = new HostSettings(null, AuthTokens.UNUSED_MAX);
}
