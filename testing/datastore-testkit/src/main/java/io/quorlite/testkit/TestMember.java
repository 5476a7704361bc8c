package io.quorlite.testkit;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One member of a {@link TestCluster}. Thread-safe. */
public final class TestMember {
    private static final int PORTS_TRIED_MAX = 20;

    private final Network network;
    private final int number;
    private final Supplier<DatastoreConfig.Builder> config;
    private volatile @Nullable Datastore store;

    /**
     * Creates a stopped member.
     *
     * @param config supplies the member's configuration, except for its listen address
     */
    TestMember(Network network, int number, Supplier<DatastoreConfig.Builder> config) {
        this.network = network;
        this.number = number;
        this.config = config;
    }

    /** Returns the member's number, counting from 1. */
    public int number() {
        return number;
    }

    /** Returns the member's name, such as {@code n1}. */
    public String name() {
        return name(number);
    }

    static String name(int number) {
        return "n" + number;
    }

    /** Returns whether the member is running. A partitioned member counts as running. */
    public boolean isRunning() {
        return store != null;
    }

    /** Returns the member's datastore, or empty if it is not running. */
    Optional<Datastore> running() {
        return Optional.ofNullable(store);
    }

    /**
     * Returns the member's datastore. Each start creates a new instance.
     *
     * @throws IllegalStateException if the member is not running
     */
    public Datastore store() {
        Datastore running = store;
        if (running == null) {
            throw new IllegalStateException("member " + name() + " is not running");
        }
        return running;
    }

    /**
     * Starts the member on its existing data directory, unless it is already running.
     *
     * @return the running datastore
     * @throws UncheckedIOException if the member fails to start
     */
    public synchronized Datastore start() {
        Datastore running = store;
        if (running != null) {
            return running;
        }
        try {
            running = open();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start member " + name(), e);
        }
        store = running;
        return running;
    }

    private Datastore open() throws IOException {
        for (int tries = 1; ; tries++) {
            int port = freePort();
            try {
                Datastore opened = Datastore.open(config.get()
                        .peerListen(new PeerAddress("127.0.0.1", port))
                        .build());
                network.joined(number, opened.status().replication().memberId(), port);
                return opened;
            } catch (IOException e) {
                if (tries == PORTS_TRIED_MAX || !isTaken(e)) {
                    throw e;
                }
            }
        }
    }

    /** Returns a port that is free now. Another process may take it before it is bound. */
    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static boolean isTaken(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException) {
                return true;
            }
        }
        return false;
    }

    /**
     * Simulates a crash: the member's connections break, and its peers get no notice. Acknowledged writes remain on its
     * disk. Does nothing if the member is not running.
     */
    public synchronized void kill() {
        if (store != null) {
            network.died(number);
            stop();
        }
    }

    /** Stops the member gracefully; a leader transfers leadership first. Does nothing if the member is not running. */
    public synchronized void stop() {
        Datastore ending = store;
        if (ending != null) {
            store = null;
            ending.close();
            network.died(number);
        }
    }

    /** Returns the member's name and Raft status, for failure messages. */
    @Override
    public String toString() {
        Datastore running = store;
        return name()
                + (running == null ? " is not running" : ", " + running.status().replication());
    }
}
