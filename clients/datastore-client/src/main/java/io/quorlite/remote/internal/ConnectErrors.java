package io.quorlite.remote.internal;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.remote.internal.wire.FrameConnection;
import io.quorlite.remote.internal.wire.GrpcStatus;
import java.io.IOException;
import javax.net.ssl.SSLException;

/** Maps the failure of a connection attempt to an exception with a message and an SQLSTATE. Stateless. */
final class ConnectErrors {
    /** The SQLSTATE for failed authentication. */
    private static final String NOT_AUTHENTICATED = "28000";

    private static final String CHECK_CERTIFICATES =
            "; check cacert, and that cert and key were issued by this cluster's CA";

    private ConnectErrors() {}

    /** Converts a failure to connect, or to complete the TLS handshake. */
    static SessionException of(String address, IOException failure) {
        String text = GrpcStatus.of(failure).text();
        String hint = "";
        if (failure instanceof SSLException) {
            hint = text.matches("(?i).*unrecognized (SSL message|record version).*")
                    ? "; the server does not use TLS: remove the options cacert, cert, key and tls"
                    : CHECK_CERTIFICATES;
        }
        return new SessionException(Condition.UNREACHABLE, address + ": " + text + hint);
    }

    /** Converts the failure of a connection on which the server has not responded as a node does. */
    static SessionException ofForeignServer(
            String address, FrameConnection.ForeignServerException failure, boolean tls) {
        if (failure.speaksHttp) { // another host of the URL may be upgraded already
            return new SessionException(
                    Condition.UNREACHABLE,
                    address
                            + " does not speak this driver's protocol: it runs a release of Quorlite before 0.7, or it is etcd or an HTTP proxy. Upgrade the nodes before the driver and the CLI, and let a proxy pass TCP through");
        }
        // With TLS 1.3, the server rejects a client certificate only after the client has completed the handshake.
        String hint = tls ? CHECK_CERTIFICATES : "; if the server uses TLS, set the options cacert, cert and key";
        return new SessionException(
                Condition.UNREACHABLE, address + ": " + GrpcStatus.of(failure).text() + hint);
    }

    /** Converts the status with which a server rejected a session's stream. */
    static SessionException of(String address, GrpcStatus status) {
        String message = status.text();
        return switch (status.code()) {
            case UNAUTHENTICATED, INVALID_ARGUMENT, FAILED_PRECONDITION ->
                new SessionException(
                        NOT_AUTHENTICATED,
                        0,
                        address + " requires authentication; set the options user and password: " + message);
            case PERMISSION_DENIED ->
                new SessionException(
                        Condition.NOT_ALLOWED,
                        address
                                + " allows only users with the root role, or with a permission on /quorlite/sql/DATABASE, to use SQL databases: "
                                + message);
            case UNIMPLEMENTED ->
                new SessionException(
                        Condition.REFUSED,
                        address + " does not support SQL databases: it is an etcd server or an older Quorlite version");
            default -> new SessionException(Condition.UNREACHABLE, address + ": " + message);
        };
    }

    /** Converts the status of a failed login with user name and password. */
    static SessionException ofLogin(String address, String user, GrpcStatus status) {
        return switch (status.code()) {
            case UNKNOWN, INVALID_ARGUMENT ->
                new SessionException(
                        NOT_AUTHENTICATED,
                        0,
                        "authentication of user " + user + " failed at " + address + ": " + status.text());
            default -> of(address, status);
        };
    }
}
