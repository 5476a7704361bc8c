package io.quorlite.faults.client;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The client TLS credentials in a node's {@code pki} directory. They exist once the node has joined, and change if it
 * rejoins.
 */
public record ClientKeys(Path pki) {
    /**
     * Creates a client TLS context.
     *
     * @throws IOException if the files cannot be read, for example while the node is not a member
     */
    SslContext context() throws IOException {
        return GrpcSslContexts.forClient()
                .trustManager(pki.resolve("ca.crt").toFile())
                .keyManager(
                        pki.resolve("client.crt").toFile(),
                        pki.resolve("client.key").toFile())
                .build();
    }

    /** Returns a number that changes if the certificate or its key is replaced. */
    long version() {
        return pki.resolve("client.crt").toFile().lastModified()
                + pki.resolve("client.key").toFile().lastModified();
    }

    /** Returns the credentials' paths as JDBC URL options. */
    String options() {
        return "cacert=" + pki.resolve("ca.crt") + "&cert=" + pki.resolve("client.crt") + "&key="
                + pki.resolve("client.key");
    }
}
