package io.quorlite.node.internal.support.http;

import io.quorlite.internal.support.CertificateDates;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Opens TLS connections to an admin API and describes connection failures. The methods block. */
public final class Connections {
    private Connections() {}

    /**
     * Opens a TLS connection and verifies the server's certificate against {@code address}.
     *
     * @param readMillis the read timeout, which also applies to the handshake
     */
    public static SSLSocket open(SSLContext tls, PeerAddress address, int connectMillis, int readMillis)
            throws IOException {
        Socket plain = new Socket();
        try {
            plain.connect(new InetSocketAddress(address.host(), address.port()), connectMillis);
            plain.setSoTimeout(readMillis);
            plain.setTcpNoDelay(true);
            SSLSocket socket =
                    (SSLSocket) tls.getSocketFactory().createSocket(plain, address.host(), address.port(), true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return socket;
        } catch (IOException | RuntimeException e) {
            try {
                plain.close();
            } catch (IOException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
    }

    /**
     * Returns a short description of a connection failure, such as "connection refused", for error messages and
     * {@code node-agent status}.
     */
    public static String reason(Throwable e) {
        if (e instanceof SocketTimeoutException) {
            return "timeout";
        }
        if (e instanceof ConnectException) {
            return "connection refused";
        }
        if (e instanceof NoRouteToHostException) {
            return "no route to host";
        }
        if (e instanceof UnknownHostException) {
            return "unknown host " + e.getMessage();
        }
        if (e instanceof SSLException) {
            return "TLS: " + CertificateDates.explain(e).orElse(e.getMessage());
        }
        if (e instanceof ClosedChannelException) {
            return "connection closed";
        }
        return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    }
}
