package io.quorlite.remote.internal;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import java.net.URI;
import java.net.URISyntaxException;

/** The address of a member's client port. */
record HostAndPort(String host, int port) {
    /** The default port, the same as for etcd clients. */
    private static final int PORT = 2379;

    /**
     * Parses {@code HOST} or {@code HOST:PORT}.
     *
     * @throws SessionException if the address is malformed
     */
    static HostAndPort parse(String text) throws SessionException {
        try {
            // URI rejects the underscores that Compose's host names may contain.
            URI uri = new URI("sql://" + text.replace('_', 'x'));
            if (uri.getHost() != null && uri.getUserInfo() == null && uri.getPort() != 0 && uri.getPort() < 1 << 16) {
                return new HostAndPort(
                        text.substring(0, uri.getHost().length()), uri.getPort() < 0 ? PORT : uri.getPort());
            }
        } catch (URISyntaxException e) {
            // the exception below reports the invalid address
        }
        throw new SessionException(
                Condition.INVALID_URL, "invalid address \"" + text + "\"; use HOST:PORT, or [::1]:PORT for IPv6");
    }

    /** Returns whether the host is {@code localhost} or a loopback address literal. Does no DNS lookup. */
    boolean isLoopback() {
        return host.equalsIgnoreCase("localhost") || host.equals("[::1]") || host.matches("127(\\.\\d{1,3}){3}");
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
