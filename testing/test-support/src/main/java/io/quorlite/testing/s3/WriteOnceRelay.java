package io.quorlite.testing.s3;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP relay on loopback that acts as a write-once bucket: it responds with 403 to a write of an existing key and,
 * optionally, to every deletion. SeaweedFS's own object lock cannot do that, because it stores an overwrite as a new
 * version. Other requests are forwarded unchanged, so their signatures stay valid. Requests must be path-style, with a
 * {@code Content-Length}. Two concurrent writes of a new key may both succeed. Thread-safe.
 */
public final class WriteOnceRelay implements AutoCloseable {
    /** The server's objects. */
    interface Keys {
        boolean exists(String path) throws IOException, InterruptedException;
    }

    private static final int HEAD_BYTES_MAX = 64 << 10;
    private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");
    private static final Pattern EXPECT = Pattern.compile("(?im)^expect: *100-continue");
    private static final String DENIED = "<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>";

    private final int serverPort;
    private final Keys keys;
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
    private final List<String> rejected = new CopyOnWriteArrayList<>();
    private volatile boolean rejectsDeletes;

    WriteOnceRelay(int serverPort, Keys keys) throws IOException {
        this.serverPort = serverPort;
        this.keys = keys;
        start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port();
    }

    /** Sets whether deletions of objects are rejected too. Aborting a multipart upload is always allowed. */
    public void rejectDeletes(boolean reject) {
        rejectsDeletes = reject;
    }

    /** Returns the rejected requests, oldest first, such as {@code PUT /backups/test-1/head}. */
    public List<String> rejected() {
        return List.copyOf(rejected);
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                clients.add(client);
                start(() -> serve(client));
            } catch (IOException e) {
                return;
            }
        }
    }

    private void serve(Socket client) {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            start(() -> forwardResponses(server, client));
            InputStream in = new BufferedInputStream(client.getInputStream());
            while (!listener.isClosed()) {
                relayRequest(in, client.getOutputStream(), server.getOutputStream());
            }
        } catch (IOException | InterruptedException e) {
            return; // either side closed the connection
        } finally {
            clients.remove(client);
        }
    }

    private static void forwardResponses(Socket server, Socket client) {
        try (client) {
            server.getInputStream().transferTo(client.getOutputStream());
        } catch (IOException e) {
            return; // either side closed the connection
        }
    }

    /** Forwards or rejects one request. S3 clients do not pipeline, so no response of the server is in flight. */
    private void relayRequest(InputStream in, OutputStream client, OutputStream server)
            throws IOException, InterruptedException {
        String head = readHead(in);
        String[] requestLine = head.split(" ", 3);
        URI target = URI.create(requestLine[1]);
        Matcher length = LENGTH.matcher(head);
        long bodyBytes = length.find() ? Long.parseLong(length.group(1)) : 0;
        if (!isForbidden(requestLine[0], target)) {
            write(server, head);
            copy(in, server, bodyBytes);
            return;
        }
        rejected.add(requestLine[0] + " " + target.getPath());
        if (EXPECT.matcher(head).find()) {
            write(client, "HTTP/1.1 100 Continue\r\n\r\n");
        }
        copy(in, OutputStream.nullOutputStream(), bodyBytes);
        write(
                client,
                "HTTP/1.1 403 Forbidden\r\nContent-Type: application/xml\r\nContent-Length: " + DENIED.length()
                        + "\r\n\r\n" + DENIED);
    }

    private boolean isForbidden(String method, URI target) throws IOException, InterruptedException {
        String query = "&" + target.getRawQuery();
        if (method.equals("DELETE") || (method.equals("POST") && query.contains("&delete"))) {
            return rejectsDeletes && !query.contains("&uploadId=");
        }
        // a POST starts or completes a multipart upload
        return (method.equals("PUT") || method.equals("POST")) && keys.exists(target.getRawPath());
    }

    private static String readHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0 || head.length() == HEAD_BYTES_MAX) {
                throw new EOFException("no complete request header");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private static void copy(InputStream in, OutputStream out, long bytes) throws IOException {
        byte[] buffer = new byte[64 << 10];
        for (long left = bytes; left > 0; ) {
            int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
            if (read < 0) {
                throw new EOFException("the request's body is truncated");
            }
            out.write(buffer, 0, read);
            left -= read;
        }
    }

    private static void write(OutputStream out, String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "write-once-relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket client : clients) {
            client.close();
        }
    }
}
