package io.quorlite.agent.data.migration;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.quorlite.common.internal.Pem;
import io.quorlite.node.internal.host.config.TextFile;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.server.internal.grpc.NativeTlsPolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import org.jspecify.annotations.Nullable;

/**
 * The credentials with which {@code import} and {@code export} connect to an etcd endpoint: PEM files with the trusted
 * CA, the client certificate and its key, and an optional user and password.
 *
 * @param option the prefix of the command-line options that name the files, such as {@code --source-}, for error
 *     messages
 * @param certificate null if the client has no certificate; {@code key} is then null too
 * @param login null if the client does not log in as a user
 */
public record ClientCredentials(
        String option,
        @Nullable Path authority,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable EtcdLogin login) {
    public ClientCredentials(
            String option, @Nullable Path caCertificate, @Nullable Path certificate, @Nullable Path key) {
        this(option, caCertificate, certificate, key, null);
    }

    SslContext context(String address) {
        if (authority == null) {
            throw new AgentException(
                    ErrorKind.IDENTITY,
                    "NO_CA",
                    "Cannot verify the certificate of " + address + ": no CA certificate was given.",
                    "Pass the CA certificate with " + option
                            + "cacert. If the server requires a client certificate, also pass " + option + "cert and "
                            + option + "key");
        }
        try {
            SslContextBuilder context = NativeTlsPolicy.clientContext();
            context.trustManager(Pem.certificates(TextFile.read(authority)));
            if (certificate != null && key != null) {
                context.keyManager(Pem.privateKey(TextFile.read(key)), Pem.certificates(TextFile.read(certificate)));
            } else if (certificate != null || key != null) {
                throw new AgentException(ErrorKind.USAGE, option + "cert and " + option + "key must be used together");
            }
            return context.build();
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new AgentException(
                    ErrorKind.IDENTITY,
                    "cannot load the TLS certificates or key for " + address + ": " + e.getMessage());
        }
    }
}
