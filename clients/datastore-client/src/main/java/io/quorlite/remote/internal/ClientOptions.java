package io.quorlite.remote.internal;

import io.quorlite.common.internal.Pem;
import io.quorlite.common.internal.TlsContexts;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.DatabaseUrl;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The connection and authentication options of a JDBC URL.
 *
 * @param user the etcd user name; null to connect without a user, or as the user named in the client certificate
 * @param tls the TLS context; null for plaintext
 * @param plain whether the URL explicitly requests plaintext with {@code tls=false}
 * @param create whether to create the database if it does not exist; null if the URL does not say, which means no
 * @param preferLeader whether to look for the leader among the URL's addresses
 */
record ClientOptions(
        @Nullable String user,
        String password,
        @Nullable SSLContext tls,
        boolean plain,
        @Nullable Boolean create,
        boolean preferLeader,
        int connectMillis) {
    private static final int CONNECT_SECONDS = 5;
    private static final int CONNECT_SECONDS_MAX = 600;

    /**
     * Parses and validates the options of a URL.
     *
     * @throws SessionException if an option is unknown or invalid
     */
    static ClientOptions of(Map<String, String> options) throws SessionException {
        DatabaseUrl.requireKnown(options);
        String user = options.get("user");
        if (user == null && options.containsKey("password")) {
            throw invalidOption("the password option requires the user option");
        }
        return new ClientOptions(
                user == null || user.isEmpty() ? null : user,
                options.getOrDefault("password", ""),
                context(options),
                !isTrue(options, "tls", true),
                options.containsKey("create") ? isTrue(options, "create", false) : null,
                isTrue(options, "preferLeader", !"stale".equalsIgnoreCase(options.get("readLevel"))),
                1_000 * seconds(options));
    }

    /**
     * Checks that the user's password will not be sent unencrypted by accident.
     *
     * @throws SessionException if the password would be sent in plaintext to a non-loopback address, and the URL does
     *     not contain {@code tls=false}
     */
    void requireSafe(HostAndPort address) throws SessionException {
        if (!password.isEmpty() && tls == null && !plain && !address.isLoopback()) {
            throw invalidOption("the password would be sent to " + address
                    + " unencrypted; set cacert or tls=true to use TLS, or tls=false to allow plaintext");
        }
    }

    private static SessionException invalidOption(String message) {
        return new SessionException(Condition.INVALID_URL, message);
    }

    private static boolean isTrue(Map<String, String> options, String name, boolean otherwise) throws SessionException {
        String value = options.get(name);
        if (value == null) {
            return otherwise;
        }
        if (!value.equals("true") && !value.equals("false")) {
            throw invalidOption(name + " must be true or false, not \"" + value + "\"");
        }
        return value.equals("true");
    }

    private static int seconds(Map<String, String> options) throws SessionException {
        String value = options.getOrDefault("connectTimeout", String.valueOf(CONNECT_SECONDS));
        if (!value.matches("[0-9]{1,3}")
                || Integer.parseInt(value) < 1
                || Integer.parseInt(value) > CONNECT_SECONDS_MAX) {
            throw invalidOption(
                    "connectTimeout must be between 1 and " + CONNECT_SECONDS_MAX + " seconds, not \"" + value + "\"");
        }
        return Integer.parseInt(value);
    }

    private static @Nullable SSLContext context(Map<String, String> options) throws SessionException {
        File caFile = file(options, "cacert");
        File certificate = file(options, "cert");
        File key = file(options, "key");
        boolean hasTlsFiles = caFile != null || certificate != null || key != null;
        if (!isTrue(options, "tls", hasTlsFiles)) {
            if (hasTlsFiles) {
                throw invalidOption("tls=false cannot be combined with cacert, cert or key");
            }
            return null;
        }
        if ((certificate == null) != (key == null)) {
            throw invalidOption("the options cert and key must be set together");
        }
        String reading = "cacert";
        try {
            TrustManager trust = caFile == null ? null : Pem.trust(caFile.toPath());
            reading = "cert and key";
            KeyManager identity =
                    certificate == null || key == null ? null : Pem.identity(certificate.toPath(), key.toPath());
            return TlsContexts.create(identity, trust);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException | IllegalStateException e) {
            throw invalidOption("cannot load " + reading + " (PEM format is required): " + e.getMessage());
        }
    }

    private static @Nullable File file(Map<String, String> options, String name) throws SessionException {
        String value = options.get(name);
        if (value == null) {
            return null;
        }
        File file = new File(value);
        if (!file.isFile() || !file.canRead()) {
            throw invalidOption(name + ": the file " + file.getAbsolutePath() + " does not exist or is not readable");
        }
        return file;
    }
}
