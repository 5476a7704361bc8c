package io.quorlite.node.internal.admin.client;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.PeerAddress;
import java.nio.file.Path;
import java.util.Locale;

/** The address of a node's admin API. */
public sealed interface Endpoint {
    /** A Unix socket. Any process that can open it has all permissions. */
    record Local(Path socket) implements Endpoint {
        @Override
        public String toString() {
            return "unix://" + socket;
        }
    }

    /** A TCP port with mutual TLS. */
    record Remote(PeerAddress address) implements Endpoint {
        @Override
        public String toString() {
            return "https://" + address;
        }
    }

    /**
     * Parses the value of {@code --endpoint}.
     *
     * @throws AgentException if {@code text} is neither {@code unix:///path} nor {@code https://host:port}
     */
    static Endpoint parse(String text) {
        if (text.startsWith("unix://") && text.length() > "unix://".length()) {
            return new Local(Path.of(text.substring("unix://".length())));
        }
        if (text.toLowerCase(Locale.ROOT).startsWith("https://")) {
            try {
                return new Remote(
                        PeerAddress.parse(text.substring("https://".length()).replaceAll("/$", "")));
            } catch (IllegalArgumentException e) {
                throw new AgentException(ErrorKind.USAGE, "--endpoint: " + e.getMessage());
            }
        }
        throw new AgentException(
                ErrorKind.USAGE,
                "--endpoint: '" + text
                        + "' must have the form unix:///path/admin.sock or https://host:2382; plain HTTP is not supported");
    }
}
