package io.quorlite.remote;

import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.quorlite.jdbc.remote.RemoteSession;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A database of a cluster elsewhere. Each session has a connection of its own, to the first member that lets it in. Thread-safe. */
public final class RemoteDatabase implements SessionSource {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** A member that has no leader, and so has lost the others, is left for one that has. */
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /** @param address as people know it */
    private record Member(String address, Supplier<Connection> connection) {}

    private final String url;
    private final String database;
    private final List<Member> members;
    private final ClientOptions options;
    private volatile int first; // that let somebody in before

    private RemoteDatabase(String url, String database, List<Member> members, ClientOptions options) {
        this.url = url;
        this.database = database;
        this.members = members;
        this.options = options;
    }

    /** @throws SessionException if an address is none */
    static RemoteDatabase of(String url, String database, List<String> addresses, ClientOptions options)
            throws SessionException {
        List<Member> members = new ArrayList<>();
        for (String text : addresses) {
            HostAndPort address = HostAndPort.parse(text);
            options.requireSafe(address);
            members.add(new Member(
                    address.toString(), () -> Connection.open(address, options.tls(), options.connectMillis())));
        }
        return new RemoteDatabase(url, database, members, options);
    }

    /**
     * One of the node of this host, whose Unix socket lets in who may open it.
     *
     * @param create whether a database that is not there is made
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
                List.of(new Member(address, () -> Connection.open(socket))),
                options);
    }

    @Override
    public String url() {
        return url;
    }

    /** Tries one member after the other, beginning with the last that was there. */
    @Override
    public Session open() throws SessionException {
        List<String> reasons = new ArrayList<>();
        int begin = first;
        for (int i = 0; i < members.size(); i++) {
            int next = (begin + i) % members.size();
            try {
                Session session = open(members.get(next));
                first = next;
                return session;
            } catch (SessionException e) {
                if (!e.is(Condition.UNREACHABLE)) {
                    throw e; // the others would say the same
                }
                reasons.add(e.getMessage());
            }
        }
        throw new SessionException(Condition.UNREACHABLE, String.join("; ", reasons));
    }

    private Session open(Member member) throws SessionException {
        Connection connection = member.connection().get();
        boolean begun = false;
        StreamCarrier carrier;
        try {
            Metadata headers = new Metadata();
            headers.put(HAS_LEADER, "true");
            String token = token(member, connection);
            if (token != null) {
                headers.put(TOKEN, token);
            }
            carrier = new StreamCarrier(member.address(), connection);
            begin(member, carrier, headers);
            begun = true;
        } finally {
            if (!begun) {
                connection.close();
            }
        }
        RemoteSession session = new RemoteSession(carrier, database, options.create());
        boolean there = false;
        try {
            session.describe(""); // has the database made, or missed
            there = true;
            return session;
        } catch (SessionException e) {
            // A stopping node can report a conflict. No transaction exists yet, so the next host is tried.
            throw e.is(Condition.CONFLICT)
                    ? new SessionException(Condition.UNREACHABLE, String.valueOf(e.getMessage()))
                    : e;
        } finally {
            if (!there) {
                session.close();
            }
        }
    }

    /** Null where nobody has to say who they are. */
    private @Nullable String token(Member member, Connection connection) throws SessionException {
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
            if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) { // users are not asked for
                return null;
            }
            throw Refusals.ofLogin(member.address(), options.user(), e.getStatus());
        }
    }

    private void begin(Member member, StreamCarrier carrier, Metadata headers) throws SessionException {
        boolean begun = false;
        try {
            carrier.begin(headers).get(options.connectMillis(), TimeUnit.MILLISECONDS);
            begun = true;
        } catch (ExecutionException e) {
            throw Refusals.of(
                    member.address(),
                    e.getCause() instanceof StatusException known ? known.getStatus() : Status.fromThrowable(e));
        } catch (TimeoutException e) {
            throw new SessionException(
                    Condition.UNREACHABLE,
                    member.address() + ": no answer in " + options.connectMillis() / 1_000 + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SessionException(Condition.CANCELLED, "interrupted while connecting to " + member.address());
        } finally {
            if (!begun) {
                carrier.cancel();
            }
        }
    }
}
