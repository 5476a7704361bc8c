package io.quorlite.etcd;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.List;

/**
 * Serves a {@link Datastore} through the etcd v3 API: gRPC, the HTTP health checks ({@code /health}, {@code /livez},
 * {@code /readyz}) and {@code /metrics}, all on the same addresses. Stopping the server does not close the store.
 * Thread-safe.
 */
public final class EtcdServer implements AutoCloseable {
    private final RunningServer server;

    private EtcdServer(RunningServer server) {
        this.server = server;
    }

    /**
     * Starts a server on the configured addresses. If startup fails, all resources are released.
     *
     * @param store the store to serve, which the caller still has to close
     * @param config the server's settings
     * @throws IOException if an address cannot be bound; the message names the address
     * @throws IllegalArgumentException if {@link Datastore#open} did not return {@code store}, as for a proxy or a mock
     */
    public static EtcdServer start(Datastore store, EtcdServerConfig config) throws IOException {
        return new EtcdServer(RunningServer.start(MemberStore.of(store), config));
    }

    /** Returns the number of TCP connections that are being served. */
    public int connections() {
        return server.connections();
    }

    /**
     * Returns the first TCP port that the server listens on. Useful if the configured port was 0.
     *
     * @throws IllegalStateException if the server has no TCP address
     */
    public int port() {
        return server.port();
    }

    /** Returns the addresses that the server listens on. */
    public List<SocketAddress> addresses() {
        return server.addresses();
    }

    /**
     * Stops the server: rejects new calls, closes streams, and waits up to two seconds for calls in flight. Idempotent.
     */
    public void stop() {
        server.stop();
    }

    /** Stops the server, like {@link #stop}. */
    @Override
    public void close() {
        server.close();
    }
}
