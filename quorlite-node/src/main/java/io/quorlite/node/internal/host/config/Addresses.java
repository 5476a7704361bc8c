package io.quorlite.node.internal.host.config;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.PeerAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/** Parses and validates addresses from the command line and the configuration. */
public final class Addresses {
    private Addresses() {}

    /** Parses {@code host:port}, with an optional {@code http://} prefix. */
    public static PeerAddress parse(String option, String text) {
        String bare = text.startsWith("http://") ? text.substring("http://".length()) : text;
        if (bare.startsWith("https://")) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    Advice.of(
                            option + " " + text
                                    + ": https:// is not supported here. A node that was not initialised serves only plaintext,"
                                    + " on loopback addresses; use http://, or set up TLS with: ",
                            Step.of("init")));
        }
        try {
            return PeerAddress.parse(bare.endsWith("/") ? bare.substring(0, bare.length() - 1) : bare);
        } catch (IllegalArgumentException e) {
            throw new AgentException(ErrorKind.USAGE, option + ": " + e.getMessage());
        }
    }

    /**
     * Throws unless {@code address} is a loopback address, as it must be for traffic without TLS. A host name is
     * accepted only if all its addresses are loopback.
     */
    public static void requireLoopback(String option, PeerAddress address) {
        try {
            for (InetAddress resolved : InetAddress.getAllByName(address.host())) {
                if (!resolved.isLoopbackAddress()) {
                    throw new AgentException(
                            ErrorKind.REFUSED_UNSAFE,
                            "Refused: " + option + " " + address
                                    + " is not a loopback address, and without TLS anyone on that network could read and change"
                                    + " the data. Use a loopback address such as 127.0.0.1:" + address.port() + ".");
                }
            }
        } catch (UnknownHostException e) {
            throw new AgentException(ErrorKind.USAGE, option + ": cannot resolve host '" + address.host() + "'");
        }
    }

    /** Parses {@code n1=host:port,n2=host:port,…}. Names and addresses must be unique. */
    public static List<NamedPeer> parseCluster(String text) {
        List<NamedPeer> peers = new ArrayList<>();
        for (String item : text.split(",", -1)) {
            int equals = item.indexOf('=');
            if (equals <= 0) {
                throw new AgentException(
                        ErrorKind.USAGE,
                        "--initial-cluster: '" + item + "' is not name=host:port (for example n1=127.0.0.11:2380)");
            }
            NamedPeer peer = new NamedPeer(
                    item.substring(0, equals).trim(),
                    parse("--initial-cluster", item.substring(equals + 1).trim()));
            for (NamedPeer other : peers) {
                if (other.name().equals(peer.name()) || other.address().equals(peer.address())) {
                    throw new AgentException(
                            ErrorKind.USAGE,
                            "--initial-cluster: '" + item + "' and '" + other.name() + "=" + other.address()
                                    + "' have the same name or the same address; both must be unique");
                }
            }
            peers.add(peer);
        }
        return peers;
    }

    /**
     * The name and peer address of one member in the {@code --initial-cluster} list. The member's ID is derived from
     * these two values and the cluster token.
     */
    public record NamedPeer(String name, PeerAddress address) {}
}
