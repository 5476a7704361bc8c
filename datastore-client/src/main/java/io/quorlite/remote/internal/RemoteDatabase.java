package io.quorlite.remote.internal;

import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.internal.DatabaseUrl;
import io.quorlite.jdbc.session.internal.remote.RemoteSession;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client's handle to an SQL database on a remote cluster. Each session opens its own connection, to the first
 * member that accepts the session. Thread-safe.
 */
public final class RemoteDatabase implements SessionSource {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * etcd's require-leader gRPC header. A member that has no leader rejects a stream with this header, so the client
     * tries the next member.
     */
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * A cluster member that the client can connect to.
     *
     * @param address the member's address as shown in error messages
     */
    private record Member(String address, Supplier<GrpcConnection> connection) {}

    private final String url;
    private final String database;
    private final List<Member> members;
    private final ClientOptions options;
    private volatile int preferredMember; // index of the member that last accepted a session

    private RemoteDatabase(String url, String database, List<Member> members, ClientOptions options) {
        this.url = url;
        this.database = database;
        this.members = members;
        this.options = options;
    }

    /** Returns the database that a {@code jdbc:quorlite://} URL names. Does not connect. */
    public static RemoteDatabase of(DatabaseUrl url) throws SessionException {
        return of(url.toString(), url.database(), url.nodes(), ClientOptions.of(url.options()));
    }

    /**
     * Creates a handle to a database that is reached through any of the given member addresses. Does not connect.
     *
     * @throws SessionException if an address is malformed, or if the password would be sent to it in plaintext without
     *     {@code tls=false}
     */
    static RemoteDatabase of(String url, String database, List<String> addresses, ClientOptions options)
            throws SessionException {
        List<Member> members = new ArrayList<>();
        for (String text : addresses) {
            HostAndPort address = HostAndPort.parse(text);
            options.requireSafe(address);
            members.add(new Member(
                    address.toString(), () -> GrpcConnection.open(address, options.tls(), options.connectMillis())));
        }
        return new RemoteDatabase(url, database, members, options);
    }

    /**
     * Returns a database that is reached through the Unix socket of a node on this host. The socket's file permissions
     * control access.
     *
     * @param create whether to create the database if it does not exist
     */
    public static RemoteDatabase ofThisHost(UnixDomainSocketAddress socket, String database, boolean create)
            throws SessionException {
        return ofThisHost(socket, database, Map.of("create", String.valueOf(create)));
    }

    /**
     * Returns a database that is reached through the Unix socket of a node on this host.
     *
     * @param urlOptions the options of a JDBC URL, such as {@code create} and {@code connectTimeout}
     */
    public static RemoteDatabase ofThisHost(
            UnixDomainSocketAddress socket, String database, Map<String, String> urlOptions) throws SessionException {
        ClientOptions options = ClientOptions.of(urlOptions);
        String address = socket.getPath().toString();
        return new RemoteDatabase(
                "jdbc:quorlite://localhost/" + database,
                database,
                List.of(new Member(address, () -> GrpcConnection.open(socket))),
                options);
    }

    @Override
    public String url() {
        return url;
    }

    /** Opens a session. Tries the members in order, starting with the one that last accepted a session. */
    @Override
    public Session open() throws SessionException {
        List<String> reasons = new ArrayList<>();
        int begin = preferredMember;
        for (int i = 0; i < members.size(); i++) {
            int next = (begin + i) % members.size();
            try {
                Session session = open(members.get(next));
                preferredMember = next;
                return session;
            } catch (SessionException e) {
                if (!e.is(Condition.UNREACHABLE)) {
                    throw e; // the other members would return the same error
                }
                reasons.add(e.getMessage());
            }
        }
        throw new SessionException(Condition.UNREACHABLE, String.join("; ", reasons));
    }

    private Session open(Member member) throws SessionException {
        GrpcConnection connection = member.connection().get();
        boolean begun = false;
        GrpcSqlTransport transport;
        try {
            Metadata headers = new Metadata();
            headers.put(HAS_LEADER, "true");
            String token = token(member, connection);
            if (token != null) {
                headers.put(TOKEN, token);
            }
            transport = new GrpcSqlTransport(member.address(), connection);
            begin(member, transport, headers);
            begun = true;
        } finally {
            if (!begun) {
                connection.close();
            }
        }
        RemoteSession session = new RemoteSession(transport, database, options.create());
        boolean opened = false;
        try {
            session.describe(""); // this first call creates the database, or fails if the database is missing
            opened = true;
            return session;
        } catch (SessionException e) {
            // A node that is shutting down can report a conflict. No transaction exists yet, so treat the node as
            // unreachable and try the next member.
            throw e.is(Condition.CONFLICT)
                    ? new SessionException(Condition.UNREACHABLE, String.valueOf(e.getMessage()))
                    : e;
        } finally {
            if (!opened) {
                session.close();
            }
        }
    }

    /**
     * Authenticates with the URL's user and password, and returns the etcd auth token. Returns null if no user is
     * configured or the cluster has authentication disabled.
     */
    private @Nullable String token(Member member, GrpcConnection connection) throws SessionException {
        if (options.user() == null) {
            return null;
        }
        try {
            return ClientCalls.blockingUnaryCall(
                    connection.channel(),
                    Login.AUTHENTICATE,
                    CallOptions.DEFAULT.withDeadlineAfter(options.connectMillis(), TimeUnit.MILLISECONDS),
                    new Login(options.user(), options.password()));
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) { // authentication is disabled
                return null;
            }
            throw ConnectErrors.ofLogin(member.address(), options.user(), e.getStatus());
        }
    }

    private void begin(Member member, GrpcSqlTransport transport, Metadata headers) throws SessionException {
        boolean begun = false;
        try {
            transport.begin(headers).get(options.connectMillis(), TimeUnit.MILLISECONDS);
            begun = true;
        } catch (ExecutionException e) {
            throw ConnectErrors.of(
                    member.address(),
                    e.getCause() instanceof StatusException known ? known.getStatus() : Status.fromThrowable(e));
        } catch (TimeoutException e) {
            throw new SessionException(
                    Condition.UNREACHABLE,
                    member.address() + ": no response within " + options.connectMillis() / 1_000 + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SessionException(Condition.CANCELLED, "interrupted while connecting to " + member.address());
        } finally {
            if (!begun) {
                transport.cancel();
            }
        }
    }
}
