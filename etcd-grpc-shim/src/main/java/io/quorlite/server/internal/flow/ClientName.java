package io.quorlite.server.internal.flow;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import org.jspecify.annotations.Nullable;

/**
 * The names under which a client's requests are counted and logged, in UTF-8. They are for display, and grant nothing.
 * The arrays must not be modified.
 *
 * @param user the authenticated user, or else the common name of the client's certificate, or else {@code (anonymous)}
 * @param address the IP address without a port, or {@code (socket)} for a Unix socket
 */
@SuppressWarnings("ArrayRecordComponent") // names are never compared
public record ClientName(byte[] user, byte[] address) {
    public static ClientName of(@Nullable X509Certificate certificate, @Nullable SocketAddress remote) {
        String user =
                Optional.ofNullable(certificate).flatMap(ClientName::commonName).orElse("(anonymous)");
        String address = remote instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : "(socket)";
        return new ClientName(user.getBytes(StandardCharsets.UTF_8), address.getBytes(StandardCharsets.UTF_8));
    }

    public String userText() {
        return new String(user, StandardCharsets.UTF_8);
    }

    public String addressText() {
        return new String(address, StandardCharsets.UTF_8);
    }

    public ClientName withUser(String name) {
        return new ClientName(name.getBytes(StandardCharsets.UTF_8), address);
    }

    /** Returns the common name (CN) of a certificate's subject, if it has one. */
    public static Optional<String> commonName(X509Certificate certificate) {
        try {
            return new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(part -> String.valueOf(part.getValue()))
                            .findFirst();
        } catch (InvalidNameException e) {
            return Optional.empty();
        }
    }
}
