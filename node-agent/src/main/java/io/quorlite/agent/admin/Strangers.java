package io.quorlite.agent.admin;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits a port's unauthenticated connections to less than its total connection limit. At the limit, a new connection
 * evicts the one that has been idle longest, so a client with a certificate can always connect and present it. Confined
 * to the port's event loop.
 */
final class Strangers {
    private final int max;
    /** The connections that are waiting for a request, longest idle first. */
    private final Set<Channel> silent = new LinkedHashSet<>();

    private int open;

    Strangers(int max) {
        this.max = max;
    }

    void came(Channel channel) {
        open++;
        silent.add(channel);
        if (open > max) {
            Channel longest = silent.iterator().next();
            silent.remove(longest);
            var unused = longest.close();
        }
    }

    /** Marks a connection as busy with a request, which protects it from eviction. */
    void asked(Channel channel) {
        silent.remove(channel);
    }

    void answered(Channel channel) {
        silent.add(channel);
    }

    /** Stops tracking a connection because it has closed or authenticated. */
    void left(Channel channel) {
        open--;
        silent.remove(channel);
    }
}
