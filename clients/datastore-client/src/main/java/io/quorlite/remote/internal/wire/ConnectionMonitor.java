package io.quorlite.remote.internal.wire;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The driver's only long-lived thread, which calls {@link FrameConnection#tick} on all open connections once a second.
 * The thread exits after the last connection has closed. Thread-safe.
 */
final class ConnectionMonitor {
    private static final Set<FrameConnection> OPEN = new HashSet<>(); // its lock also guards the field "running"
    private static boolean running;

    private ConnectionMonitor() {}

    static void add(FrameConnection connection) {
        synchronized (OPEN) {
            if (!running) {
                Thread thread = new Thread(null, ConnectionMonitor::run, "quorlite-keepalive", 0, false);
                thread.setDaemon(true);
                thread.start();
                running = true;
            }
            OPEN.add(connection);
        }
    }

    static void remove(FrameConnection connection) {
        synchronized (OPEN) {
            OPEN.remove(connection);
        }
    }

    private static void run() {
        while (true) {
            try {
                TimeUnit.SECONDS.sleep(1);
                List<FrameConnection> open;
                synchronized (OPEN) {
                    running = !OPEN.isEmpty();
                    if (!running) {
                        return;
                    }
                    open = List.copyOf(OPEN);
                }
                open.forEach(FrameConnection::tick);
            } catch (InterruptedException | OutOfMemoryError e) {
                // Keep this thread running, because open connections still need it. The application may recover from an
                // OutOfMemoryError.
            }
        }
    }
}
