package io.quorlite.remote.internal.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * A TCP or Unix socket that never blocks in a write, and that survives an interrupt, because an interrupt should only
 * cancel the running statement. The JDK's sockets do neither. It has just the methods that a layered {@code SSLSocket}
 * calls. Not thread-safe, except that one thread may {@link #await} while another uses or closes the socket.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // the connection's lock guards the socket
final class ClientSocket extends Socket {
    private static final int BUFFER_BYTES = 64 << 10;

    private final SocketChannel channel;
    private final SocketAddress address;
    private final Selector selector;
    private final SelectionKey key;
    private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private final Deque<ByteBuffer> unsent = new ArrayDeque<>();
    private final NoInputException noInput = new NoInputException();
    private long deadlineNanos;
    private boolean blocking = true;

    /** Signals that no bytes have arrived. An {@code SSLSocket} resumes after a timeout, and after no other error. */
    static final class NoInputException extends SocketTimeoutException {
        private static final long serialVersionUID = 1;

        @Override
        public Throwable fillInStackTrace() {
            return this;
        }
    }

    private ClientSocket(SocketChannel channel, SocketAddress address, Selector selector) throws IOException {
        super((SocketImpl) null);
        this.channel = channel;
        this.address = address;
        this.selector = selector;
        this.key = channel.configureBlocking(false).register(selector, SelectionKey.OP_CONNECT);
    }

    /**
     * Connects to a resolved address.
     *
     * @param deadlineNanos the value of {@link System#nanoTime} at which the attempt times out
     */
    static ClientSocket connect(SocketAddress address, long deadlineNanos) throws IOException {
        boolean tcp = address instanceof InetSocketAddress;
        SocketChannel channel = tcp ? SocketChannel.open() : SocketChannel.open(StandardProtocolFamily.UNIX);
        Selector selector = null;
        try {
            selector = Selector.open();
            ClientSocket socket = new ClientSocket(channel, address, selector);
            socket.blockUntil(deadlineNanos);
            if (tcp) {
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            }
            for (boolean done = channel.connect(address); !done; done = channel.finishConnect()) {
                socket.block();
            }
            socket.key.interestOps(SelectionKey.OP_READ);
            return socket;
        } catch (IOException | RuntimeException e) {
            if (selector != null) {
                selector.close();
            }
            channel.close();
            throw e;
        }
    }

    /** Lets reads wait for input until the deadline, as a handshake needs. */
    void blockUntil(long nanos) {
        deadlineNanos = nanos;
    }

    /** Makes reads throw {@link NoInputException} in place of waiting. */
    void stopBlocking() {
        blocking = false;
    }

    /** Waits once. An interrupt throws, and stays set. */
    private void block() throws IOException {
        long remainingNanos = deadlineNanos - System.nanoTime();
        if (remainingNanos <= 0 || Thread.currentThread().isInterrupted()) {
            throw new SocketTimeoutException("the connection timed out");
        }
        await(remainingNanos);
    }

    /** Waits until the socket is readable, is closed, or accepts more of the unsent bytes. May return earlier. */
    void await(long timeoutNanos) throws IOException {
        try {
            selector.select(ready -> {}, TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + 1);
        } catch (ClosedSelectorException e) {
            // The socket was closed. The caller's next read or write reports that.
        }
    }

    /** Writes as many of the unsent bytes as the socket accepts. Returns whether it has accepted any. */
    boolean flush() throws IOException {
        boolean accepted = false;
        while (!unsent.isEmpty() && channel.write(unsent.getFirst()) > 0) {
            accepted = true;
            if (!unsent.getFirst().hasRemaining()) {
                unsent.removeFirst();
            }
        }
        int events = unsent.isEmpty() ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
        try {
            if (key.interestOps() != events) {
                key.interestOps(events);
                selector.wakeup(); // a waiting thread must see the change
            }
        } catch (CancelledKeyException e) {
            throw new IOException("the socket is closed", e);
        }
        return accepted;
    }

    boolean hasBufferedInput() {
        return received.hasRemaining();
    }

    /** Returns false at the end of the stream. */
    private boolean fill() throws IOException {
        while (!received.hasRemaining()) {
            int count;
            try {
                count = channel.read(received.clear());
            } finally {
                received.flip();
            }
            if (count < 0) {
                return false;
            } else if (count == 0 && !blocking) {
                throw noInput;
            } else if (count == 0) {
                flush();
                block();
            }
        }
        return true;
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return fill() ? received.get() & 0xff : -1;
            }

            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                if (length > 0 && !fill()) {
                    return -1;
                }
                int count = Math.min(length, received.remaining());
                received.get(target, from, count);
                return count;
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int octet) throws IOException {
                write(new byte[] {(byte) octet});
            }

            @Override
            public void write(byte[] source, int from, int length) throws IOException {
                // The JDK copies a whole heap buffer for each attempt to write it.
                for (int at = from; at < from + length; at += BUFFER_BYTES) {
                    unsent.add(ByteBuffer.wrap(
                            Arrays.copyOfRange(source, at, Math.min(from + length, at + BUFFER_BYTES))));
                }
                ClientSocket.this.flush();
            }
        };
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public InetAddress getInetAddress() {
        return ((InetSocketAddress) address).getAddress();
    }

    @Override
    public int getPort() {
        return ((InetSocketAddress) address).getPort();
    }

    @Override
    public int getSoLinger() {
        return -1;
    }

    @Override
    public int getSoTimeout() {
        return 0;
    }

    @Override
    public void shutdownInput() {}

    @Override
    public void shutdownOutput() {}

    @Override
    public boolean isClosed() {
        return !channel.isOpen();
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
