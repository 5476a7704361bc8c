package io.quorlite.remote.internal.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;

/** The client side of TLS on a {@link ClientSocket}. Not thread-safe. */
final class TlsStream implements ByteStream {
    private final ClientSocket socket;
    private final SSLEngine engine;
    private final ByteBuffer nothing = ByteBuffer.allocate(0);
    private final ByteBuffer received; // "received" and "unsent" are kept in read mode (flipped)
    private final ByteBuffer unsent;

    private TlsStream(ClientSocket socket, SSLEngine engine) {
        this.socket = socket;
        this.engine = engine;
        int recordBytes = engine.getSession().getPacketBufferSize();
        this.received = ByteBuffer.allocate(2 * recordBytes).flip();
        this.unsent = ByteBuffer.allocate(2 * recordBytes).flip();
    }

    /**
     * Completes a handshake, in which the server must present a certificate for {@code host}.
     *
     * @param early receives the bytes that the server sends right after the handshake
     */
    static TlsStream handshake(
            ClientSocket socket, SSLContext context, String host, int port, ByteBuffer early, long deadlineNanos)
            throws IOException, InterruptedException {
        SSLEngine engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        parameters.setApplicationProtocols(new String[] {"h2"});
        engine.setSSLParameters(parameters);
        engine.beginHandshake();
        TlsStream tls = new TlsStream(socket, engine);
        while (true) {
            tls.write(tls.nothing);
            if (tls.read(early) < 0) {
                throw new SSLHandshakeException("the server closed the connection during the TLS handshake");
            }
            if (engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
                return tls;
            }
            socket.awaitBefore(deadlineNanos);
        }
    }

    /** Decrypts records until one has data. {@code target} must have space for a record. */
    @Override
    public int read(ByteBuffer target) throws IOException {
        while (true) {
            if (received.hasRemaining()) {
                SSLEngineResult result = unwrap(target);
                if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
                    return -1;
                }
                boolean handshaking = result.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
                boolean blocked = handshaking && !write(nothing);
                if (result.bytesProduced() > 0 || (blocked && result.bytesConsumed() == 0)) {
                    return result.bytesProduced();
                }
                if (result.getStatus() == SSLEngineResult.Status.OK) {
                    continue;
                }
            }
            int count = socket.read(received.compact());
            received.flip();
            if (count <= 0) {
                return count;
            }
        }
    }

    private SSLEngineResult unwrap(ByteBuffer target) throws IOException {
        try {
            SSLEngineResult result = engine.unwrap(received, target);
            if (result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW) {
                throw new SSLException("the server sent a TLS record that is too large");
            }
            return result;
        } catch (SSLException e) {
            throw alert(e);
        }
    }

    @Override
    public boolean hasBufferedInput() {
        return received.hasRemaining();
    }

    /** Encrypts and writes {@code source}, and also sends any pending messages of a TLS handshake or key update. */
    @Override
    public boolean write(ByteBuffer source) throws IOException {
        while (socket.write(unsent)) {
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
            if (!source.hasRemaining() && engine.getHandshakeStatus() != HandshakeStatus.NEED_WRAP) {
                return true;
            }
            SSLEngineResult result;
            try {
                result = wrap(source);
            } catch (SSLException e) {
                throw alert(e);
            }
            if (result.bytesProduced() == 0 && result.getHandshakeStatus() != HandshakeStatus.NEED_TASK) {
                if (result.getStatus() != SSLEngineResult.Status.OK) {
                    throw new SSLException("the TLS connection is closed");
                }
                return !source.hasRemaining(); // the engine must first receive a handshake message
            }
        }
        return false;
    }

    private SSLEngineResult wrap(ByteBuffer source) throws SSLException {
        try {
            return engine.wrap(source, unsent.compact());
        } finally {
            unsent.flip();
        }
    }

    /** Sends the alert for a failure, so that the server can log the reason. Returns the failure. */
    private SSLException alert(SSLException failure) {
        try {
            wrap(nothing);
            socket.write(unsent);
        } catch (IOException e) {
            // Ignore a failure to send the alert: the connection is about to be closed.
        }
        return failure;
    }
}
