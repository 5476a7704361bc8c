package io.quorlite.server.internal.grpc;

import java.time.Duration;

/**
 * The HTTP/2 pings on client connections.
 *
 * @param clientIntervalMin the shortest permitted interval between a client's pings, which are permitted only during a
 *     call. A Kubernetes API server pings every 30 s
 * @param interval the idle time after which the server pings; zero for never
 * @param timeout the time after the server's ping at which the server closes an unresponsive connection
 */
public record KeepAlive(Duration clientIntervalMin, Duration interval, Duration timeout) {
    /** The defaults of etcd. */
    public static final KeepAlive DEFAULT =
            new KeepAlive(Duration.ofSeconds(5), Duration.ofHours(2), Duration.ofSeconds(20));

    /**
     * Returns the time after which a silent JDBC driver counts as gone, or zero. The driver pings every 20 s by itself.
     */
    Duration driverIdleMax() {
        return interval.isZero()
                ? interval
                : Duration.ofSeconds(Math.max(30, interval.toSeconds())).plus(timeout);
    }
}
