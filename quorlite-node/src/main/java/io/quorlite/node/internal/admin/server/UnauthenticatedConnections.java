package io.quorlite.node.internal.admin.server;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the number of unauthenticated connections to the admin API's TCP port, so that they cannot use up the port's
 * connection limit. If there are too many, a new connection evicts the one that has been idle longest, so a client with
 * a certificate can always connect and present it. Confined to the port's event loop.
 */
final class UnauthenticatedConnections {
    private final int max;
    /** The connections that are waiting for a request, longest idle first. */
    private final Set<Channel> idle = new LinkedHashSet<>();

    private int open;

    UnauthenticatedConnections(int max) {
        this.max = max;
    }

    void add(Channel channel) {
        open++;
        idle.add(channel);
        if (open > max) {
            Channel longest = idle.iterator().next();
            idle.remove(longest);
            var unused = longest.close();
        }
    }

    /** Marks a connection as busy with a request, which protects it from eviction. */
    void markBusy(Channel channel) {
        idle.remove(channel);
    }

    void markIdle(Channel channel) {
        idle.add(channel);
    }

    /** Stops tracking a connection because it has closed or authenticated. */
    void remove(Channel channel) {
        open--;
        idle.remove(channel);
    }
}
