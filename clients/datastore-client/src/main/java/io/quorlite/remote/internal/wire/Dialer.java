package io.quorlite.remote.internal.wire;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Opens TCP connections, through the JVM's proxy for HTTPS if it has one for the host. Stateless. */
final class Dialer {
    private static final int PROXY_RESPONSE_BYTES_MAX = 16 << 10;

    private Dialer() {}

    /**
     * Connects to the first of a host's addresses that accepts.
     *
     * @param host a name, an IPv4 address, or an IPv6 address in brackets
     */
    static ClientSocket connect(String host, int port, long deadlineNanos) throws IOException, InterruptedException {
        String authority = host + ":" + port;
        InetSocketAddress proxy = proxyFor(authority);
        if (proxy == null) {
            return connectDirectly(host, port, deadlineNanos);
        }
        ClientSocket socket = connectDirectly(proxy.getHostString(), proxy.getPort(), deadlineNanos);
        try {
            socket.blockUntil(deadlineNanos);
            tunnel(socket, proxy, authority);
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private static @Nullable InetSocketAddress proxyFor(String authority) {
        ProxySelector selector = ProxySelector.getDefault();
        List<Proxy> proxies = selector == null ? List.of() : selector.select(URI.create("https://" + authority));
        return proxies.isEmpty() || proxies.get(0).type() != Proxy.Type.HTTP
                ? null
                : (InetSocketAddress) proxies.get(0).address();
    }

    private static ClientSocket connectDirectly(String host, int port, long deadlineNanos)
            throws IOException, InterruptedException {
        return connectToAny(resolve(host, deadlineNanos), port, deadlineNanos);
    }

    static ClientSocket connectToAny(InetAddress[] addresses, int port, long deadlineNanos) throws IOException {
        IOException failure = new UnknownHostException("the host has no address");
        for (int i = 0; i < addresses.length; i++) {
            InetAddress address = addresses[i];
            // Each remaining address gets an equal share of the time, because a host that is switched off does not
            // respond.
            long now = System.nanoTime();
            long attemptDeadlineNanos = now + (deadlineNanos - now) / (addresses.length - i);
            try {
                return ClientSocket.connect(new InetSocketAddress(address, port), attemptDeadlineNanos);
            } catch (IOException e) {
                failure = e;
            } catch (UnsupportedOperationException | IllegalArgumentException e) {
                failure = new IOException("this JVM cannot connect to " + address, e); // for example without IPv6
            }
        }
        throw failure;
    }

    /** Resolves a name on another thread, because the JDK's lookup has no timeout and ignores interrupts. */
    private static InetAddress[] resolve(String host, long deadlineNanos) throws IOException, InterruptedException {
        if (host.startsWith("[") || host.matches("[0-9.]+")) {
            return InetAddress.getAllByName(host);
        }
        FutureTask<InetAddress[]> lookup = new FutureTask<>(() -> InetAddress.getAllByName(host));
        Thread thread = new Thread(lookup, "quorlite-dns");
        thread.setDaemon(true);
        thread.start();
        try {
            return lookup.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IOException("cannot resolve " + host, e.getCause());
        } catch (TimeoutException e) {
            throw new UnknownHostException("the DNS lookup of " + host + " timed out");
        }
    }

    private static void tunnel(ClientSocket socket, InetSocketAddress proxy, String authority) throws IOException {
        String request = "CONNECT " + authority + " HTTP/1.1\r\nHost: " + authority + "\r\n" + credentials(proxy);
        socket.getOutputStream().write((request + "\r\n").getBytes(StandardCharsets.US_ASCII));
        String name = "the proxy " + proxy.getHostString() + ":" + proxy.getPort();
        StringBuilder response = new StringBuilder();
        InputStream in = socket.getInputStream();
        while (response.indexOf("\r\n\r\n", response.length() - 4) < 0) {
            int next = in.read();
            if (next < 0 || response.length() >= PROXY_RESPONSE_BYTES_MAX) {
                throw new EOFException(name + " sent no valid response to CONNECT");
            }
            response.append((char) next);
        }
        String status = response.substring(0, response.indexOf("\r\n"));
        if (!status.matches("HTTP/1\\.[01] 2[0-9][0-9]( .*)?")) {
            throw new IOException(name + " rejected the connection: " + status);
        }
    }

    /**
     * Returns the header line with the credentials that the JVM's authenticator has for the proxy, or an empty string.
     */
    private static String credentials(InetSocketAddress proxy) {
        PasswordAuthentication known = Authenticator.requestPasswordAuthentication(
                proxy.getHostString(),
                proxy.getAddress(),
                proxy.getPort(),
                "https",
                "",
                null,
                null,
                Authenticator.RequestorType.PROXY);
        if (known == null) {
            return "";
        }
        byte[] pair = (known.getUserName() + ":" + new String(known.getPassword())).getBytes(StandardCharsets.UTF_8);
        return "Proxy-Authorization: Basic " + Base64.getEncoder().encodeToString(pair) + "\r\n";
    }
}
