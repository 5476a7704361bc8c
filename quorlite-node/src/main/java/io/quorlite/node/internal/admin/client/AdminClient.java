package io.quorlite.node.internal.admin.client;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.AdminServer;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.NodeLauncher;
import io.quorlite.node.internal.host.config.StartNotice;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.AdminResponse;
import io.quorlite.node.internal.support.http.Connections;
import io.quorlite.node.internal.support.http.IncomingResponse;
import io.quorlite.node.internal.support.http.Json;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * A client of a node's admin API that uses one connection per call. It uses plain sockets, because the JDK's HTTP
 * client does not support Unix sockets and is slow to load. Thread-safe.
 */
public final class AdminClient {
    /** The error code for a request that was sent, but whose connection closed before the response. */
    public static final String NO_ANSWER = "NO_ANSWER";

    private static final String ADDRESS = "Set --endpoint to a node's admin address (port 2382 by default).";

    private static final int CONNECT_MILLIS = 3_000;

    /** Enforces timeouts by closing the channel, because a Unix socket channel has no timeout of its own. */
    private static final ScheduledThreadPoolExecutor TIMEOUT_TIMER =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("admin-call-timeout"));

    static {
        TIMEOUT_TIMER.setRemoveOnCancelPolicy(true);
        TIMEOUT_TIMER.setKeepAliveTime(10, TimeUnit.SECONDS);
        TIMEOUT_TIMER.allowCoreThreadTimeOut(true);
    }

    private final Endpoint endpoint;
    private final @Nullable DataFolder folder;
    private final @Nullable SSLContext tls;

    /**
     * Creates a client.
     *
     * @param tls the client certificate and trusted CAs; needed only for a remote endpoint
     */
    public AdminClient(Endpoint endpoint, @Nullable SSLContext tls) {
        this(endpoint, tls, null);
    }

    private AdminClient(Endpoint endpoint, @Nullable SSLContext tls, @Nullable DataFolder folder) {
        this.folder = folder;
        this.endpoint = endpoint;
        this.tls = tls;
    }

    /** Returns a client of the node in {@code folder}, through the node's Unix socket. */
    public static AdminClient local(DataFolder folder) {
        return new AdminClient(new Endpoint.Local(folder.adminSocket()), null, folder);
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /**
     * Sends a GET request and parses the JSON response.
     *
     * @throws AgentException if the node returns an error or does not respond
     */
    public <T> T get(String path, Class<T> type, Duration timeout) {
        return Json.read(call("GET", path, null, timeout), type);
    }

    /** Sends a POST request with an optional JSON body and parses the JSON response. Fails as {@link #get} does. */
    public <T> T post(String path, @Nullable Object body, Class<T> type, Duration timeout) {
        return Json.read(call("POST", path, body, timeout), type);
    }

    public NodeStatus nodeStatus(Duration timeout) {
        return get("/v1/node", NodeStatus.class, timeout);
    }

    public ClusterStatus clusterStatus(Duration timeout) {
        return get("/v1/status", ClusterStatus.class, timeout);
    }

    /**
     * Sends a request with an optional JSON body and returns the response body.
     *
     * @throws AgentException if the node returns an error or does not respond
     */
    public String call(String method, String path, @Nullable Object body, Duration timeout) {
        AdminResponse reply = exchange(method, path, body == null ? "" : Json.write(body), "", timeout);
        if (reply.isOk()) {
            return reply.body();
        }
        throw error(path, reply);
    }

    /**
     * Sends a request and streams its large response to {@code receiver}.
     *
     * @param timeout the time limit for the complete response
     * @throws AgentException if the node returns an error or the response is incomplete
     */
    public void download(String method, String path, AdminResponse.Receiver receiver, Duration timeout) {
        AdminResponse reply = exchange(method, path, "", "", timeout, receiver);
        if (!reply.isOk()) {
            throw error(path, reply);
        }
    }

    /** Converts an error response to a request for {@code path} into an exception. */
    public AgentException error(String path, AdminResponse reply) {
        return reply.error()
                .map(error -> OlderNode.explained(error, path, endpoint))
                .orElseGet(() -> notAnAdminApi("HTTP status " + reply.status()));
    }

    /**
     * Streams a large request body from {@code sender} and returns the response body.
     *
     * @param timeout the time limit until the response
     * @throws AgentException if the node returns an error or does not respond
     */
    public String upload(String method, String path, AdminResponse.Sender sender, Duration timeout) {
        AdminResponse reply =
                exchange(method, timeout, (in, out, host) -> AdminResponse.upload(in, out, host, method, path, sender));
        if (reply.isOk()) {
            return reply.body();
        }
        throw error(path, reply);
    }

    /**
     * Sends a request and returns the response, whatever its HTTP status.
     *
     * @param forwardedFor the value of the header that marks a request as forwarded to the leader (see
     *     {@link AdminRequest}), or empty if the request is not forwarded
     */
    public AdminResponse exchange(String method, String path, String body, String forwardedFor, Duration timeout) {
        return exchange(method, path, body, forwardedFor, timeout, null);
    }

    private AdminResponse exchange(
            String method,
            String path,
            String body,
            String forwardedFor,
            Duration timeout,
            AdminResponse.@Nullable Receiver receiver) {
        Map<String, String> headers = forwardedFor.isEmpty() || endpoint instanceof Endpoint.Local
                ? Map.of()
                : Map.of(AdminServer.FORWARDED_FOR, forwardedFor);
        return exchange(
                method,
                timeout,
                (in, out, host) -> AdminResponse.exchange(in, out, host, method, path, body, headers, receiver));
    }

    /** A function that sends one HTTP request on an open connection and reads its response. */
    private interface Exchange {
        AdminResponse on(InputStream in, OutputStream out, String host) throws IOException;
    }

    private AdminResponse exchange(String method, Duration timeout, Exchange exchange) {
        AtomicBoolean deadlineExpired = new AtomicBoolean();
        try {
            return endpoint instanceof Endpoint.Local local
                    ? local(local, timeout, deadlineExpired, exchange)
                    : remote((Endpoint.Remote) endpoint, timeout, exchange);
        } catch (IOException e) {
            throw deadlineExpired.get() ? timedOut(timeout) : failed(method, e, timeout);
        }
    }

    private AdminResponse local(
            Endpoint.Local local, Duration timeout, AtomicBoolean deadlineExpired, Exchange exchange)
            throws IOException {
        if (Files.notExists(local.socket())) {
            throw notRunning("the admin socket " + local.socket() + " does not exist");
        }
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(local.socket()))) {
            Future<?> deadline = TIMEOUT_TIMER.schedule(
                    () -> {
                        deadlineExpired.set(true);
                        channel.close();
                        return channel;
                    },
                    timeout.toMillis(),
                    TimeUnit.MILLISECONDS);
            try {
                return exchange.on(Channels.newInputStream(channel), Channels.newOutputStream(channel), "localhost");
            } finally {
                deadline.cancel(false);
            }
        }
    }

    private AdminResponse remote(Endpoint.Remote remote, Duration timeout, Exchange exchange) throws IOException {
        if (tls == null) {
            throw new AgentException(
                    ErrorKind.IDENTITY, remote + " requires a client certificate: pass --cacert, --cert and --key");
        }
        int millis = Math.toIntExact(Math.min(timeout.toMillis(), Integer.MAX_VALUE));
        try (SSLSocket socket = Connections.open(tls, remote.address(), Math.min(CONNECT_MILLIS, millis), millis)) {
            return exchange.on(
                    socket.getInputStream(),
                    socket.getOutputStream(),
                    remote.address().toString());
        }
    }

    private AgentException timedOut(Duration timeout) {
        return new AgentException(
                ErrorKind.TIMEOUT,
                "TIMEOUT",
                "No response from " + endpoint + " within " + timeout.toMillis() / 1000.0
                        + " s. The node may be overloaded. If the request was a change, its outcome is unknown:"
                        + " it may have taken effect, or may still do so.",
                Advice.of("Check the current state: ", Step.of("status")));
    }

    /**
     * Converts an I/O failure into an exception. If a modifying request may have reached the node, the message says
     * that its outcome is unknown.
     */
    AgentException failed(String method, IOException e, Duration timeout) {
        if (!(e instanceof AdminResponse.ResponseLostException lost)) {
            return unreachable(e, timeout);
        }
        IOException cause = lost.reason();
        if (method.equals("GET") || isReadTimeout(cause) || isAlert(cause)) {
            return unreachable(cause, timeout);
        }
        return new AgentException(
                ErrorKind.TIMEOUT,
                NO_ANSWER,
                "The connection to " + endpoint + " closed before a response arrived: " + Connections.reason(cause)
                        + ". The outcome is unknown: the request may have taken effect, or may still do so.",
                Advice.of("Check the current state: ", Step.of("status")));
    }

    private static boolean isReadTimeout(IOException e) {
        return e instanceof SocketTimeoutException && "Read timed out".equals(e.getMessage());
    }

    /**
     * Returns whether the server sent a fatal TLS alert. With TLS 1.3, a client learns that its certificate was
     * rejected only on its first read.
     */
    private static boolean isAlert(IOException e) {
        String message = e.getMessage();
        return e instanceof SSLException && message != null && message.contains("fatal alert");
    }

    private AgentException unreachable(IOException e, Duration timeout) {
        if (e instanceof IncomingResponse.NotHttpException || isPlainText(e)) {
            return notAnAdminApi(e instanceof SSLException ? "data that is not TLS" : "data that is not HTTP");
        }
        if (endpoint instanceof Endpoint.Local local && isDenied(e)) {
            return DataFolder.noAccess(local.socket());
        }
        if (endpoint instanceof Endpoint.Local) {
            return notRunning(Connections.reason(e));
        }
        if (isReadTimeout(e)) {
            return timedOut(timeout);
        }
        boolean identity = e instanceof SSLException;
        return new AgentException(
                identity ? ErrorKind.IDENTITY : ErrorKind.UNREACHABLE,
                identity ? "TLS" : "UNREACHABLE",
                endpoint + " is not reachable: " + Connections.reason(e),
                e instanceof EOFException ? ADDRESS : "");
    }

    private static boolean isPlainText(IOException e) {
        return e instanceof SSLException && String.valueOf(e.getMessage()).contains("unrecognized SSL message");
    }

    private static boolean isDenied(IOException e) {
        return e instanceof AccessDeniedException
                || String.valueOf(e.getMessage()).contains("Permission denied");
    }

    private AgentException notAnAdminApi(String response) {
        return new AgentException(
                ErrorKind.UNREACHABLE,
                "NO_ADMIN_API",
                "The server at " + endpoint + " is not a node agent's admin API: it responded with " + response + ".",
                ADDRESS);
    }

    private AgentException notRunning(String why) {
        String waiting = folder == null ? null : StartNotice.read(folder).orElse(null);
        if (waiting != null) { // scripts know this state by the same codes
            return new AgentException(
                    ErrorKind.UNREACHABLE,
                    "NOT_RUNNING",
                    "The node is starting: " + waiting + ".",
                    "Its log has the details.");
        }
        String start = folder == null ? null : NodeLauncher.otherStart(folder);
        return new AgentException(
                ErrorKind.UNREACHABLE,
                "NOT_RUNNING",
                "The node agent is not running on this host: " + why + ".",
                Advice.of(
                        start == null ? Advice.of("Start it with: ", Step.of("start")) : start,
                        "; or select another node with --data-dir or --endpoint"));
    }
}
