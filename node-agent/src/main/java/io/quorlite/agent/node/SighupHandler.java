package io.quorlite.agent.node;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sun.misc.Signal;

/** Handles SIGHUP, the conventional signal to reload configuration. By default the JVM would exit on SIGHUP. */
final class SighupHandler {
    private static final Logger LOG = LoggerFactory.getLogger(SighupHandler.class);

    private SighupHandler() {}

    /** Registers {@code reaction} to run on a JVM signal thread for each SIGHUP. */
    static void on(Runnable reaction) {
        try {
            Signal.handle(new Signal("HUP"), signal -> reaction.run());
        } catch (IllegalArgumentException e) { // the JVM runs with -Xrs, or the platform has no SIGHUP
            LOG.info("cannot install the SIGHUP handler for configuration reloads: {}", e.getMessage());
        }
    }
}
