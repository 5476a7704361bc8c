package io.quorlite.testing.s3;

import io.quorlite.testing.TcpProxy;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP relay on loopback that a test can switch to down, hanging or slow. Thread-safe. */
public final class FaultyRelay implements AutoCloseable {
    /** The relay's behaviour, which applies to open and new connections. */
    public enum Mode {
        UP,
        /** Closes every connection at once. */
        DOWN,
        /** Accepts connections, but forwards nothing. */
        HANGING,
        /** Forwards about 400 kB a second on each connection, or the rate given to {@link #slowTo}. */
        SLOW
    }

    private static final int RECEIVE_BYTES = 64 << 10;
    private static final long PAUSE_MILLIS = 20;

    private final TcpProxy proxy;
    private final AtomicLong uploaded = new AtomicLong();
    private final AtomicLong downloaded = new AtomicLong();
    private final AtomicInteger connections = new AtomicInteger();
    private volatile Mode mode = Mode.UP;
    private volatile long slowBytesPerSecond = 400_000;
    private long bytesUntilSwitch = Long.MAX_VALUE; // guarded by this
    private Runnable pendingSwitch = () -> {}; // guarded by this

    /** Starts a relay to a port on loopback. */
    public FaultyRelay(int serverPort) throws IOException {
        this(serverPort, new ServerSocket());
    }

    /**
     * Starts a relay that accepts connections with the given socket, which may be a TLS socket.
     *
     * @param unbound is bound to a free port on loopback, and closed with the relay
     */
    public FaultyRelay(int serverPort, ServerSocket unbound) throws IOException {
        unbound.setReceiveBufferSize(RECEIVE_BYTES); // so that a sender soon notices a relay that does not read
        this.proxy = new TcpProxy(unbound, client -> {
            connections.incrementAndGet();
            if (mode == Mode.DOWN) {
                throw new IOException("the relay is down");
            }
            return new TcpProxy.Route(serverPort, new byte[0], link(client, uploaded), link(client, downloaded));
        });
    }

    public int port() {
        return proxy.port();
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port();
    }

    public void set(Mode changed) {
        mode = changed;
        if (changed == Mode.DOWN) {
            disconnect();
        }
    }

    public void slowTo(long bytesPerSecond) {
        slowBytesPerSecond = bytesPerSecond;
        set(Mode.SLOW);
    }

    public Mode mode() {
        return mode;
    }

    /** Runs {@code action} once, after the relay has forwarded {@code bytes} more in both directions together. */
    public synchronized void after(long bytes, Runnable action) {
        bytesUntilSwitch = bytes;
        pendingSwitch = action;
    }

    /** Closes the open connections. */
    public void disconnect() {
        proxy.closeAll();
    }

    /** Returns the bytes forwarded to the server. */
    public long uploadedBytes() {
        return uploaded.get();
    }

    /** Returns the bytes forwarded to clients. */
    public long downloadedBytes() {
        return downloaded.get();
    }

    /** Returns the number of connections accepted, in any mode. */
    public int connections() {
        return connections.get();
    }

    private TcpProxy.Link link(Socket client, AtomicLong counter) {
        return new TcpProxy.Link() {
            @Override
            public void await(int bytes) throws InterruptedException {
                while (mode == Mode.HANGING && bytes > 0 && !client.isClosed()) {
                    Thread.sleep(PAUSE_MILLIS);
                }
                if (mode == Mode.SLOW) {
                    TimeUnit.NANOSECONDS.sleep(TimeUnit.SECONDS.toNanos(bytes) / slowBytesPerSecond);
                }
                counter.addAndGet(bytes);
            }

            @Override
            public void passed(int bytes) {
                count(bytes);
            }
        };
    }

    private synchronized void count(int bytes) {
        bytesUntilSwitch -= bytes;
        if (bytesUntilSwitch <= 0) {
            bytesUntilSwitch = Long.MAX_VALUE;
            pendingSwitch.run();
        }
    }

    @Override
    public void close() throws IOException {
        mode = Mode.DOWN;
        proxy.close();
    }
}
