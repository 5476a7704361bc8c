package io.quorlite.remote.internal.wire;

import io.quorlite.jdbc.session.internal.Frames;
import io.quorlite.remote.internal.wire.GrpcStatus.Code;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a node, for one call at a time. It has no thread: responses are read by the thread in {@link #await},
 * and otherwise by {@link #poll} and {@link ConnectionMonitor}. Only {@code open} and {@code await} block. Thread-safe.
 */
public final class FrameConnection implements AutoCloseable {
    /** The time without any bytes from the server after which the client sends a ping. */
    static final int PING_SECONDS = 20;

    static final int PING_TIMEOUT_SECONDS = 10;

    /**
     * How long after a socket read {@link #poll} does not read again. This saves a system call between two requests.
     */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * The limit of consecutive reads by a thread that waits for no response, so that other connections get their turn.
     */
    private static final int POLL_READS_MAX = 64;

    private static final int FRAME_BYTES_MAX = 4 << 20;

    private static final byte[] PREFACE = Frames.PREFACE.getBytes(StandardCharsets.US_ASCII);

    private final ClientSocket socket;
    private final InputStream in;
    private final OutputStream out;

    /** Held while a thread may read. Otherwise one thread could consume the response that another is waiting for. */
    private final ReentrantLock reader = new ReentrantLock();

    /** Guards the streams and the fields below. Taken after {@link #reader}, and never held while waiting. */
    private final ReentrantLock lock = new ReentrantLock();

    private final ByteBuffer header = ByteBuffer.allocate(Frames.HEADER_BYTES);
    private ByteBuffer incoming = header; // the header or the payload that is arriving
    private @Nullable ResponseListener listener;
    private @Nullable GrpcStatus closed;
    private int idleSeconds;
    private volatile long readNanos = System.nanoTime();

    /** Signals that the server has not responded with the preface. */
    public static final class ForeignServerException extends IOException {
        private static final long serialVersionUID = 1;

        /** Whether the server has responded in HTTP. Otherwise it has closed the connection, or sent other bytes. */
        public final boolean speaksHttp;

        ForeignServerException(boolean speaksHttp, @Nullable IOException cause) {
            super("the server closed the connection", cause);
            this.speaksHttp = speaksHttp;
        }
    }

    private FrameConnection(ClientSocket socket, Socket stream) throws IOException {
        this.socket = socket;
        this.in = stream.getInputStream();
        this.out = stream.getOutputStream();
    }

    /**
     * Connects over TCP. An interrupt ends the attempt like a timeout, and stays set.
     *
     * @param host a name, an IPv4 address, or an IPv6 address in brackets
     * @param tls the TLS context; null for plaintext
     * @throws SocketTimeoutException if the connection and its handshakes take longer than the timeout
     */
    public static FrameConnection open(String host, int port, @Nullable SSLContext tls, int timeoutMillis)
            throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        ClientSocket socket = Dialer.connect(host, port, deadlineNanos);
        socket.blockUntil(deadlineNanos);
        return greet(socket, tls, host.replaceAll("[\\[\\]]", ""), port);
    }

    public static FrameConnection open(UnixDomainSocketAddress address, int timeoutMillis) throws IOException {
        return greet(
                ClientSocket.connect(address, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis)),
                null,
                "",
                0);
    }

    private static FrameConnection greet(ClientSocket socket, @Nullable SSLContext tls, String host, int port)
            throws IOException {
        try {
            FrameConnection connection =
                    new FrameConnection(socket, tls == null ? socket : secure(socket, tls, host, port));
            connection.exchangePrefaces();
            socket.stopBlocking();
            ConnectionMonitor.add(connection);
            return connection;
        } catch (IOException | RuntimeException | Error e) {
            socket.close();
            throw e;
        }
    }

    private static Socket secure(ClientSocket socket, SSLContext tls, String host, int port) throws IOException {
        SSLSocket secured = (SSLSocket) tls.getSocketFactory().createSocket(socket, host, port, true);
        SSLParameters parameters = secured.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        secured.startHandshake();
        return secured;
    }

    private void exchangePrefaces() throws IOException {
        byte[] response;
        try {
            out.write(PREFACE);
            response = in.readNBytes(PREFACE.length);
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            throw new ForeignServerException(false, e);
        }
        if (!Arrays.equals(response, PREFACE)) {
            throw new ForeignServerException(new String(response, StandardCharsets.US_ASCII).startsWith("HTTP/"), null);
        }
    }

    /**
     * Starts a call. The previous call must have ended.
     *
     * @param method the gRPC service's full name, a slash and the method's name
     */
    public void start(String method, Map<String, String> metadata, ResponseListener receiver) {
        Map<String, String> headers = new HashMap<>(metadata);
        headers.put(Frames.METHOD, method);
        lock.lock();
        try {
            if (closed != null) {
                receiver.onClose(closed);
                return;
            }
            listener = receiver;
            send(Frames.headers(headers));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Sends whole frames. Bytes that the server does not accept yet are sent later. Returns false, and sends nothing,
     * if the call has ended.
     */
    public boolean send(byte[] frames) {
        lock.lock();
        try {
            if (listener == null) {
                return false;
            }
            try {
                out.write(frames);
            } catch (IOException e) {
                fail(e);
            } catch (RuntimeException | Error e) { // for example, out of memory; a part of a frame may be queued
                close(new GrpcStatus(Code.INTERNAL, "cannot send the request: " + e));
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Ends the client's side of the call. */
    public void halfClose() {
        send(Frames.frame(Frames.END, new byte[0]));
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
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                } else if (remainingNanos <= 0) {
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
     * Detects an unreachable server. Called once a second. Measures idle time by counting ticks instead of reading a
     * clock, so that a pause of this process does not make the server look unreachable.
     */
    void tick() {
        readAvailable();
        lock.lock();
        try {
            idleSeconds++;
            if (idleSeconds == PING_SECONDS) {
                send(Frames.frame(Frames.PING, new byte[0]));
            } else if (idleSeconds >= PING_SECONDS + PING_TIMEOUT_SECONDS) {
                close(new GrpcStatus(
                        Code.UNAVAILABLE, "the server did not reply to a ping within " + PING_TIMEOUT_SECONDS + " s"));
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Reads the available input once, and then writes what the socket now accepts. Returns whether bytes were received.
     */
    private boolean read() {
        lock.lock();
        try {
            boolean received = closed == null && receive();
            if (closed == null && socket.flush()) {
                idleSeconds = 0; // a ping would wait behind a long upload
            }
            return received;
        } catch (IOException e) {
            close(GrpcStatus.of(e));
            return false;
        } catch (RuntimeException | Error e) { // for example, out of memory; a frame may be lost
            close(new GrpcStatus(Code.INTERNAL, "cannot read the response: " + e));
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** Reads until no buffer has input, because only the socket's input wakes a waiting thread. */
    private boolean receive() throws IOException {
        boolean received = false;
        try {
            do {
                int count = in.read(incoming.array(), incoming.position(), incoming.remaining());
                if (count < 0) {
                    throw new EOFException("the server closed the connection");
                }
                incoming.position(incoming.position() + count);
                received = true;
                idleSeconds = 0;
                if (incoming == header && !header.hasRemaining()) {
                    if (Integer.compareUnsigned(header.getInt(1), FRAME_BYTES_MAX) > 0) {
                        throw new IOException("the server sent a frame of more than " + FRAME_BYTES_MAX + " bytes");
                    }
                    incoming = ByteBuffer.allocate(header.getInt(1));
                }
                if (!incoming.hasRemaining()) {
                    byte[] payload = incoming.array();
                    incoming = header.clear();
                    dispatch(header.get(0), payload);
                }
            } while (closed == null && (socket.hasBufferedInput() || in.available() > 0));
        } catch (ClientSocket.NoInputException e) {
            // the rest has not arrived
        }
        readNanos = System.nanoTime();
        return received;
    }

    private void dispatch(byte type, byte[] payload) {
        ResponseListener call = listener;
        if (call == null) {
            return;
        }
        switch (type) {
            case Frames.HEADERS -> call.onHeaders(Frames.parseHeaders(payload));
            case Frames.MESSAGE -> call.onMessage(payload);
            case Frames.END -> end(GrpcStatus.of(payload));
            default -> {} // a ping, or a frame of a later release
        }
    }

    /** Closes the connection after a failed write. The server may have sent a status before it closed its side. */
    private void fail(IOException writeFailure) {
        try {
            receive();
        } catch (IOException readFailure) {
            writeFailure.addSuppressed(readFailure);
        }
        close(GrpcStatus.of(writeFailure));
    }

    private void end(GrpcStatus status) {
        ResponseListener call = listener;
        listener = null;
        if (call != null) {
            call.onClose(status);
        }
    }

    private void close(GrpcStatus status) {
        lock.lock();
        try {
            if (closed == null) {
                closed = status;
                end(status); // end the call first, because closing the socket wakes a waiting thread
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
