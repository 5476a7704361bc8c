package io.quorlite.server.internal.grpc;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this JVM may use BoringSSL, which ignores the JDK's TLS settings and is linked against glibc. The
 * decision does not load the library.
 */
public final class NativeTlsPolicy {
    /** The entries of the JDKs' default policies. None restricts TLS 1.2 or 1.3 with ECDHE and P-256 certificates. */
    private static final Pattern HARMLESS = Pattern.compile(
            "|SSLv[23]|TLSv1(\\.1)?|DTLS.*|RC4|DES|3DES_EDE_CBC|MD5withRSA|anon|NULL|ECDH|TLS_RSA_.*"
                    + "|DSA|DiffieHellman|DH keySize .*|EC keySize < 224|\\w+_sha1 usage HandshakeSignature",
            Pattern.CASE_INSENSITIVE);

    private static final List<String> JDK_SETTINGS =
            List.of("jdk.tls.namedGroups", "jdk.tls.server.cipherSuites", "jdk.tls.server.SignatureSchemes");

    private NativeTlsPolicy() {}

    /** Returns why this JVM must use the JDK's TLS, or null if it may use BoringSSL. */
    public static @Nullable String obstacle() {
        return obstacle(Path.of("/proc/self/maps"));
    }

    /** Returns a builder for the TLS of a gRPC client, which uses BoringSSL only if this JVM may. */
    public static SslContextBuilder clientContext() {
        return obstacle() == null
                ? GrpcSslContexts.forClient()
                : GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
    }

    static @Nullable String obstacle(Path memoryMap) {
        String disabled = Objects.requireNonNullElse(Security.getProperty("jdk.tls.disabledAlgorithms"), "");
        for (String entry : disabled.split(",", -1)) {
            if (!HARMLESS.matcher(entry.strip()).matches()) {
                return "jdk.tls.disabledAlgorithms contains " + entry.strip();
            }
        }
        for (String setting : JDK_SETTINGS) {
            if (System.getProperty(setting) != null) {
                return setting + " is set";
            }
        }
        return usesMusl(memoryMap) ? "this JVM runs on musl" : null;
    }

    private static boolean usesMusl(Path memoryMap) {
        try (Stream<String> mappings = Files.lines(memoryMap, StandardCharsets.ISO_8859_1)) {
            return mappings.anyMatch(line -> line.contains("/ld-musl-") || line.endsWith("/libc.so"));
        } catch (IOException | UncheckedIOException notLinux) {
            return false;
        }
    }
}
