package io.quorlite.remote.internal.wire;

import io.quorlite.remote.internal.wire.GrpcStatus.Code;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a gRPC server, for one call at a time. It has no thread: responses are read by the thread in
 * {@link #await}, and otherwise by {@link #poll} and {@link ConnectionMonitor}. Only {@code open} and {@code await}
 * block. Thread-safe.
 */
public final class GrpcConnection implements AutoCloseable {
    /** The size of the prefix of a gRPC message: a compression flag and the length. */
    public static final int PREFIX_BYTES = 5;

    static final String CONTENT_TYPE = "application/grpc";

    /** The time without any bytes from the server after which the client sends a ping. */
    static final int PING_SECONDS = 20;

    static final int PING_TIMEOUT_SECONDS = 10;

    private static final long HEADERS_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** The buffer size in bytes, which is enough for an incomplete HTTP/2 frame plus a decrypted TLS record. */
    private static final int BUFFER_BYTES = 3 * Http2Codec.FRAME_BYTES_MAX;

    /**
     * How long after a socket read {@link #poll} does not read again. This saves a system call between back-to-back
     * gRPC calls.
     */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * The maximum number of consecutive socket reads by a thread that is not waiting for a response, so that one
     * connection cannot occupy the {@code ConnectionMonitor} thread.
     */
    private static final int POLL_READS_MAX = 64;

    private final ClientSocket socket;
    private final String scheme;
    private final String authority;

    /** Held while a thread may read. Otherwise one thread could consume the response that another is waiting for. */
    private final ReentrantLock reader = new ReentrantLock();

    /** Guards the fields below. Taken after {@link #reader}, and never held while waiting. */
    private final ReentrantLock lock = new ReentrantLock();

    private final ByteStream stream;
    private final Http2Codec codec = new Http2Codec();
    private final ByteBuffer in; // received bytes; kept in write mode (not flipped)
    private final ByteBuffer out =
            ByteBuffer.allocate(2 * Http2Codec.FRAME_BYTES_MAX).flip();
    private @Nullable GrpcStatus closed;
    private int idleSeconds;
    private volatile long readNanos = System.nanoTime();

    private GrpcConnection(ClientSocket socket, ByteStream stream, ByteBuffer in, String authority) {
        this.socket = socket;
        this.stream = stream;
        this.in = in;
        this.scheme = stream instanceof TlsStream ? "https" : "http";
        this.authority = authority;
    }

    /**
     * Connects over TCP.
     *
     * @param host a name, an IPv4 address, or an IPv6 address in brackets
     * @param tls the TLS context; null for plaintext
     * @throws java.net.SocketTimeoutException if the connection and its handshake take longer than the timeout
     */
    public static GrpcConnection open(String host, int port, @Nullable SSLContext tls, int timeoutMillis)
            throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        ClientSocket socket = Dialer.connect(host, port, deadlineNanos);
        try {
            ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES);
            ByteStream stream = tls == null
                    ? socket
                    : TlsStream.handshake(socket, tls, host.replaceAll("[\\[\\]]", ""), port, in, deadlineNanos);
            return monitored(new GrpcConnection(socket, stream, in, host + ":" + port));
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            socket.close();
            throw e;
        }
    }

    public static GrpcConnection open(UnixDomainSocketAddress address, int timeoutMillis)
            throws IOException, InterruptedException {
        ClientSocket socket =
                ClientSocket.connect(address, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
        return monitored(new GrpcConnection(socket, socket, ByteBuffer.allocate(BUFFER_BYTES), "localhost"));
    }

    private static GrpcConnection monitored(GrpcConnection connection) {
        ConnectionMonitor.add(connection);
        return connection;
    }

    /** Writes the prefix of a message of {@code length} bytes, and returns {@code target}. */
    public static ByteBuffer putPrefix(ByteBuffer target, int length) {
        return target.put((byte) 0).putInt(length);
    }

    /** Returns whether the server has ever responded in HTTP/2. */
    public boolean isEstablished() {
        lock.lock();
        try {
            return codec.isEstablished();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Starts a call. The previous call must have ended.
     *
     * @param method the service's full name, a slash and the method's name
     */
    public void start(String method, Map<String, String> metadata, ResponseListener listener) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(":method", "POST");
        headers.put(":scheme", scheme);
        headers.put(":path", "/" + method);
        headers.put(":authority", authority);
        headers.put(Hpack.CONTENT_TYPE, CONTENT_TYPE);
        headers.put("te", "trailers");
        headers.put("user-agent", "quorlite-jdbc");
        headers.putAll(metadata);
        lock.lock();
        try {
            if (closed != null) {
                listener.onClose(closed);
                return;
            }
            codec.start(headers, listener);
            flush();
            if (in.position() > 0 || stream.hasBufferedInput()) { // server bytes that arrived with the TLS handshake
                read();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Sends messages, each with its {@linkplain #putPrefix prefix}. Bytes that the server does not accept yet are sent
     * later. Returns false, and sends nothing, if the call has ended.
     */
    public boolean send(ByteBuffer messages) {
        lock.lock();
        try {
            boolean queued = codec.send(messages);
            flush();
            return queued;
        } finally {
            lock.unlock();
        }
    }

    /** Ends the client's side of the call. */
    public void halfClose() {
        lock.lock();
        try {
            codec.halfClose();
            flush();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Does the connection's I/O until {@code result} is done. The call's listener must complete {@code result}, at the
     * latest when the call ends.
     */
    public void await(Future<?> result, long timeoutNanos) throws InterruptedException, TimeoutException {
        long startNanos = System.nanoTime();
        if (result.isDone()) {
            return;
        }
        if (!reader.tryLock(timeoutNanos, TimeUnit.NANOSECONDS)) {
            throw new TimeoutException();
        }
        try {
            while (!result.isDone()) {
                long remainingNanos = timeoutNanos - (System.nanoTime() - startNanos);
                if (remainingNanos <= 0) {
                    throw new TimeoutException();
                }
                socket.await(remainingNanos);
                read();
            }
        } catch (IOException e) {
            close(GrpcStatus.of(e));
        } finally {
            reader.unlock();
        }
    }

    /**
     * Waits like {@link #await} for response headers that no message follows. With TLS, nginx 1.22 buffers such headers
     * until it has another frame to send, so this method requests one at growing intervals.
     */
    public void awaitHeaders(Future<?> result, long timeoutNanos) throws InterruptedException, TimeoutException {
        long startNanos = System.nanoTime();
        for (long step = HEADERS_DELAY_NANOS; System.nanoTime() - startNanos + step < timeoutNanos; step *= 2) {
            try {
                await(result, step);
                return;
            } catch (TimeoutException notYet) {
                lock.lock();
                try {
                    codec.requestAcknowledgement();
                    flush();
                } finally {
                    lock.unlock();
                }
            }
        }
        await(result, timeoutNanos - (System.nanoTime() - startNanos));
    }

    /** Processes what the server has sent since the last call, so that the listener learns of a closed connection. */
    public void poll() {
        if (System.nanoTime() - readNanos >= POLL_NANOS) {
            readAvailable();
        }
    }

    private void readAvailable() {
        if (!reader.tryLock()) {
            return;
        }
        try {
            int reads = 0;
            while (reads < POLL_READS_MAX && read()) {
                reads++;
            }
        } finally {
            reader.unlock();
        }
    }

    /**
     * Replies to the server's pings, and detects an unreachable server. Called once a second. Measures idle time by
     * counting ticks instead of reading a clock, so that a pause of this process does not make the server look
     * unreachable.
     */
    void tick() {
        readAvailable();
        lock.lock();
        try {
            idleSeconds++;
            if (idleSeconds == PING_SECONDS) {
                codec.ping();
                flush();
            } else if (idleSeconds >= PING_SECONDS + PING_TIMEOUT_SECONDS) {
                close(new GrpcStatus(
                        Code.UNAVAILABLE, "the server did not reply to a ping within " + PING_TIMEOUT_SECONDS + " s"));
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Reads the available input once, and then writes the queued frames that can now be sent. Returns whether any bytes
     * were received.
     */
    private boolean read() {
        lock.lock();
        try {
            boolean received = closed == null && receive();
            flush();
            return received;
        } catch (IOException e) {
            close(GrpcStatus.of(e));
            return false;
        } catch (RuntimeException | Error e) { // for example, out of memory; the codec may have lost a frame
            close(new GrpcStatus(Code.INTERNAL, "cannot read the response: " + e));
            return false;
        } finally {
            lock.unlock();
        }
    }

    private boolean receive() throws IOException {
        boolean received = false;
        int count;
        do {
            count = stream.read(in);
            codec.read(in.flip());
            in.compact();
            received |= count > 0;
        } while (count > 0 && closed == null && stream.hasBufferedInput());
        if (count < 0) {
            String reason = codec.goAwayReason();
            throw new EOFException("the server closed the connection" + (reason.isEmpty() ? "" : ": " + reason));
        }
        readNanos = System.nanoTime();
        if (received) {
            idleSeconds = 0;
        }
        return received;
    }

    private void flush() {
        try {
            while (closed == null && stream.write(out)) {
                codec.write(out.clear());
                if (!out.flip().hasRemaining()) {
                    return;
                }
            }
        } catch (IOException e) {
            close(GrpcStatus.of(explain(e)));
        }
    }

    /**
     * Returns the exception to report for a failed write: the error of one more socket read, or else
     * {@code writeFailure}. The server may have sent a gRPC status or a TLS alert before it closed the connection.
     */
    private IOException explain(IOException writeFailure) {
        try {
            receive();
            return writeFailure;
        } catch (IOException readFailure) {
            return readFailure;
        }
    }

    private void close(GrpcStatus status) {
        lock.lock();
        try {
            if (closed == null) {
                closed = status;
                codec.end(status); // end the call first, because closing the socket wakes a waiting thread
                socket.close();
                ConnectionMonitor.remove(this);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Closes the socket, and ends the call in progress. Idempotent. */
    @Override
    public void close() {
        close(new GrpcStatus(Code.CANCELLED, "the client closed it"));
    }
}
