package io.quorlite.etcd.internal.auth;

import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.server.internal.flow.ClientName;
import java.security.cert.X509Certificate;
import java.util.function.Function;

/**
 * The authentication settings of an etcd server, which apply while authentication is enabled. A client authenticates
 * with a certificate, or exchanges a password for a token.
 *
 * @param tokens the kind of token that is issued after a password login
 * @param bcryptCost the bcrypt cost factor, 4 to 31, like etcd's {@code --bcrypt-cost}; each step doubles the work to
 *     check a password
 * @param holders maps a client's TLS certificate to its identity, for requests that carry no token, like etcd's
 *     {@code --client-cert-auth}
 * @param socketsAreTrusted whether Unix socket clients that send no token have all permissions, so that only the
 *     socket's file permissions restrict access
 */
public record AccessConfig(
        TokenSettings tokens, int bcryptCost, Function<X509Certificate, Caller> holders, boolean socketsAreTrusted) {
    /**
     * The default settings: etcd's simple tokens, bcrypt cost 10, a client certificate's common name as the user name,
     * and no special permissions for Unix socket clients.
     */
    public static final AccessConfig DEFAULT =
            new AccessConfig(TokenSettings.SIMPLE, Passwords.COST, AccessConfig::commonName, false);

    public AccessConfig {
        if (bcryptCost < 4 || bcryptCost > 31) {
            throw new IllegalArgumentException("the bcrypt cost must be 4 to 31, not " + bcryptCost);
        }
    }

    /**
     * Returns the user named by the certificate's common name (CN), or {@code Caller.NOBODY} if the certificate has no
     * CN.
     */
    public static Caller commonName(X509Certificate certificate) {
        return ClientName.commonName(certificate)
                .<Caller>map(name -> new Caller.User(name, Long.MAX_VALUE))
                .orElse(Caller.NOBODY);
    }
}
