package io.quorlite.remote.internal;

import io.quorlite.common.internal.Step;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.CreatingSource;
import io.quorlite.jdbc.session.internal.DatabaseUrl;
import io.quorlite.jdbc.session.internal.remote.RemoteSession;
import io.quorlite.remote.internal.wire.FrameConnection;
import io.quorlite.remote.internal.wire.GrpcStatus;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The client's handle to an SQL database on a remote cluster. Each session opens its own connection: to the leader if
 * the URL lists it, and otherwise to the first member that accepts the session. A session never moves to another
 * member, because it has state there, such as cursors and {@code last_insert_rowid()}. Thread-safe.
 */
public final class RemoteDatabase implements CreatingSource {
    private static final String TOKEN = "token";

    /**
     * etcd's require-leader gRPC header. A member that has no leader rejects a stream with this header, so the client
     * tries the next member.
     */
    private static final String HAS_LEADER = "hasleader";

    /**
     * The number by which the connect timeout is divided while the client tries further members to find the leader. A
     * follower has already accepted the stream by then, so an unreachable member should not delay the session for the
     * full timeout.
     */
    private static final int SEARCH_TIMEOUT_DIVISOR = 5;

    /**
     * A cluster member that the client can connect to.
     *
     * @param address the member's address as shown in error messages
     */
    private record Member(String address, Connector connector) {}

    /** Opens a connection to one member. */
    private interface Connector {
        FrameConnection open(int timeoutMillis) throws IOException, InterruptedException;
    }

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
                    address.toString(),
                    millis -> FrameConnection.open(address.host(), address.port(), options.tls(), millis)));
        }
        return new RemoteDatabase(url, database, members, options);
    }

    /**
     * Returns a database that is reached through the Unix socket of a node on this host. The socket's file permissions
     * control access.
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
                List.of(new Member(address, millis -> FrameConnection.open(socket, millis))),
                options);
    }

    @Override
    public String url() {
        return url;
    }

    /**
     * Opens a session. Tries the members in order, starting with the one that last accepted a session. If the first
     * member to respond is a follower, looks for the leader among the remaining members before it uses that follower.
     */
    @Override
    public Session open() throws SessionException {
        try {
            return open(Boolean.TRUE.equals(options.create()));
        } catch (SessionException e) {
            if (options.create() != null || !e.is(Condition.NO_DATABASE)) {
                throw e;
            }
            throw new SessionException(
                    Condition.NO_DATABASE,
                    e.getMessage() + "; check the name in the URL. To create the database, add create=true to the URL,"
                            + " or run: " + Step.of("sql", "--create " + database));
        }
    }

    @Override
    public Session openExisting() throws SessionException {
        return open(false);
    }

    private Session open(boolean create) throws SessionException {
        List<String> reasons = new ArrayList<>();
        List<Member> order = new ArrayList<>(members);
        Collections.rotate(order, -preferredMember);
        boolean search = options.preferLeader();
        for (int i = 0; i < order.size(); i++) {
            Member member = order.get(i);
            try {
                NetworkTransport stream = connect(member, options.connectMillis());
                if (search && stream.isFollower()) {
                    search = false;
                    Session onLeader = openOnLeader(create, order.subList(i + 1, order.size()));
                    if (onLeader != null) {
                        stream.close();
                        return onLeader;
                    }
                    if (Thread.currentThread().isInterrupted()) {
                        stream.close();
                        throw new SessionException(Condition.CANCELLED, "interrupted while looking for the leader");
                    }
                }
                return open(member, stream, create);
            } catch (SessionException e) {
                if (!e.is(Condition.UNREACHABLE)) {
                    throw e; // the other members would return the same error
                }
                reasons.add(e.getMessage());
            }
        }
        throw new SessionException(Condition.UNREACHABLE, String.join("; ", reasons));
    }

    /**
     * Opens a session on the candidate that is the leader. Returns null if no candidate is the leader, if the leader
     * rejects the session, or if the thread is interrupted.
     */
    private @Nullable Session openOnLeader(boolean create, List<Member> candidates) {
        for (Member member : candidates) {
            if (Thread.currentThread().isInterrupted()) {
                return null;
            }
            try {
                NetworkTransport stream = connect(member, options.connectMillis() / SEARCH_TIMEOUT_DIVISOR);
                if (stream.isLeader()) {
                    return open(member, stream, create);
                }
                stream.close();
            } catch (SessionException e) {
                // The caller falls back to a follower, which reports any error that applies to the whole cluster.
            }
        }
        return null;
    }

    /**
     * Connects to a member, logs in, and starts a stream on which no session is open yet.
     *
     * @param timeoutMillis the timeout of each of these three steps
     */
    private NetworkTransport connect(Member member, int timeoutMillis) throws SessionException {
        FrameConnection connection = null;
        boolean begun = false;
        try {
            connection = member.connector().open(timeoutMillis);
            NetworkTransport transport = begin(member, connection, TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
            begun = true;
            return transport;
        } catch (SocketTimeoutException | TimeoutException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw interrupted(member);
            }
            throw new SessionException(
                    Condition.UNREACHABLE, member.address() + ": no response within " + timeoutMillis / 1_000 + " s");
        } catch (FrameConnection.ForeignServerException e) {
            throw ConnectErrors.ofForeignServer(member.address(), e, options.tls() != null);
        } catch (IOException e) {
            throw ConnectErrors.of(member.address(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw interrupted(member);
        } finally {
            if (!begun && connection != null) {
                connection.close();
            }
        }
    }

    private static SessionException interrupted(Member member) {
        return new SessionException(Condition.CANCELLED, "interrupted while connecting to " + member.address());
    }

    private NetworkTransport begin(Member member, FrameConnection connection, long timeoutNanos)
            throws SessionException, InterruptedException, TimeoutException {
        Map<String, String> headers = new HashMap<>(Map.of(HAS_LEADER, "true"));
        String user = options.user();
        if (user != null) {
            Login.Outcome login = new Login(user, options.password()).call(connection, timeoutNanos);
            switch (login.status().code()) {
                case OK -> headers.put(TOKEN, login.token());
                case FAILED_PRECONDITION -> {} // authentication is disabled
                default -> throw ConnectErrors.ofLogin(member.address(), user, login.status());
            }
        }
        NetworkTransport transport = new NetworkTransport(member.address(), connection);
        GrpcStatus status = transport.begin(headers, timeoutNanos);
        if (status.code() != GrpcStatus.Code.OK) {
            throw ConnectErrors.of(member.address(), status);
        }
        return transport;
    }

    private Session open(Member member, NetworkTransport transport, boolean create) throws SessionException {
        RemoteSession session = new RemoteSession(transport, database, create);
        boolean opened = false;
        try {
            session.describe(""); // this first call creates the database, or fails if the database is missing
            opened = true;
            preferredMember = members.indexOf(member);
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
}
