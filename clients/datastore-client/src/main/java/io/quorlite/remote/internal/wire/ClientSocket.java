package io.quorlite.remote.internal.wire;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;

/**
 * A TCP or Unix socket with its own selector. A blocking socket has no write timeout, and closes if its thread is
 * interrupted, whereas an interrupt should only cancel the running statement. Thread-safe, but only one thread may wait
 * at a time.
 */
final class ClientSocket implements ByteStream, AutoCloseable {
    private final SocketChannel channel;
    private final Selector selector;
    private final SelectionKey key;

    private ClientSocket(SocketChannel channel, Selector selector) throws IOException {
        this.channel = channel;
        this.selector = selector;
        this.key = channel.configureBlocking(false).register(selector, SelectionKey.OP_CONNECT);
    }

    /**
     * Connects to a resolved address.
     *
     * @param deadlineNanos the value of {@link System#nanoTime} at which the attempt times out
     */
    static ClientSocket connect(SocketAddress address, long deadlineNanos) throws IOException, InterruptedException {
        boolean tcp = address instanceof InetSocketAddress;
        SocketChannel channel = tcp ? SocketChannel.open() : SocketChannel.open(StandardProtocolFamily.UNIX);
        Selector selector = null;
        try {
            selector = Selector.open();
            ClientSocket socket = new ClientSocket(channel, selector);
            if (tcp) {
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            }
            for (boolean done = channel.connect(address); !done; done = channel.finishConnect()) {
                socket.awaitBefore(deadlineNanos);
            }
            socket.key.interestOps(SelectionKey.OP_READ);
            return socket;
        } catch (IOException | InterruptedException | RuntimeException e) {
            if (selector != null) {
                selector.close();
            }
            channel.close();
            throw e;
        }
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return channel.read(target);
    }

    @Override
    public boolean write(ByteBuffer source) throws IOException {
        if (source.hasRemaining()) {
            channel.write(source);
        }
        int events = source.hasRemaining() ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ;
        try {
            if (key.interestOps() != events) {
                key.interestOps(events);
                selector.wakeup(); // a waiting thread must see the change
            }
        } catch (CancelledKeyException e) {
            throw new IOException("the socket is closed", e);
        }
        return !source.hasRemaining();
    }

    /**
     * Waits until the socket is readable, is closed, or accepts the rest of an incomplete write. May return earlier.
     */
    void await(long timeoutNanos) throws IOException, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            selector.select(ready -> {}, TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + 1);
        } catch (ClosedSelectorException e) {
            // The socket was closed. The caller's next read or write reports that.
        }
    }

    /** Waits like {@link #await}, but throws if the deadline has passed. */
    void awaitBefore(long deadlineNanos) throws IOException, InterruptedException {
        long remainingNanos = deadlineNanos - System.nanoTime();
        if (remainingNanos <= 0) {
            throw new SocketTimeoutException("the connection timed out");
        }
        await(remainingNanos);
    }

    /** Closes the socket, and wakes a waiting thread. Idempotent. */
    @Override
    public void close() {
        try (channel) {
            selector.close();
        } catch (IOException e) {
            // Ignore the error: the file descriptors are released even if closing fails.
        }
    }
}
