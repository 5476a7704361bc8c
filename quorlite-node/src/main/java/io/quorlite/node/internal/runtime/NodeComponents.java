package io.quorlite.node.internal.runtime;

import io.quorlite.internal.support.Loggers;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;

/** The started components of a node, which close in reverse order. Not thread-safe. */
final class NodeComponents {
    private static final Logger LOG = Loggers.getLogger(NodeComponents.class);

    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    <T extends AutoCloseable> T add(T component) {
        started.push(component);
        return component;
    }

    void close() {
        while (!started.isEmpty()) {
            try {
                started.pop().close();
            } catch (Exception e) {
                LOG.error("a node component failed to shut down cleanly", e);
            }
        }
    }
}
