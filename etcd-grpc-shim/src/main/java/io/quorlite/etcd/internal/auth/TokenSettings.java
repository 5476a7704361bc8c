package io.quorlite.etcd.internal.auth;

import io.quorlite.datastore.internal.Logins;
import io.quorlite.etcd.internal.jwt.JwtKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The kind of token that identifies a user after a password login, like etcd's {@code --auth-token}. Simple tokens are
 * random, and all members store them while they are in use. JSON Web Tokens are signed and may also come from an
 * external issuer. Immutable.
 */
public final class TokenSettings {
    /** etcd's simple tokens, which are the default. */
    public static final TokenSettings SIMPLE = new TokenSettings(null, Duration.ZERO);

    private static final String SYNTAX =
            "expected simple, or jwt,sign-method=RS256,priv-key=FILE with optional pub-key=FILE and ttl=5m";

    private static final String METHOD = "sign-method";
    private static final String PRIVATE_KEY = "priv-key";
    private static final String PUBLIC_KEY = "pub-key";
    private static final String LIFETIME = "ttl";
    private static final List<String> OPTIONS = List.of(METHOD, PRIVATE_KEY, PUBLIC_KEY, LIFETIME);

    private final @Nullable JwtKey key;
    private final Duration lifetime;

    private TokenSettings(@Nullable JwtKey key, Duration lifetime) {
        this.key = key;
        this.lifetime = lifetime;
    }

    /**
     * Parses a value in the syntax of etcd's {@code --auth-token} and reads the key files that it names.
     *
     * @param text {@code simple}, or for example {@code jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m}
     * @throws IllegalArgumentException if the value or a key is invalid or a key file is unreadable; the message is
     *     suitable for users
     */
    public static TokenSettings parse(String text) {
        List<String> parts = new ArrayList<>(List.of(text.split(",", -1)));
        String kind = parts.remove(0).strip().toLowerCase(Locale.ROOT);
        if (kind.equals("simple") && parts.isEmpty()) {
            return SIMPLE;
        }
        if (!kind.equals("jwt")) {
            throw new IllegalArgumentException(SYNTAX + "; got '" + text + "'");
        }
        Map<String, String> options = new HashMap<>();
        for (String part : parts) {
            String[] option = part.split("=", 2);
            if (option.length < 2 || !OPTIONS.contains(option[0]) || options.put(option[0], option[1]) != null) {
                throw new IllegalArgumentException(
                        SYNTAX + "; the option '" + part + "' is unknown, repeated or has no value");
            }
        }
        String method = options.get(METHOD);
        if (method == null) {
            throw new IllegalArgumentException(SYNTAX + "; " + METHOD + " is missing");
        }
        return new TokenSettings(
                JwtKey.of(
                        method.equalsIgnoreCase("EdDSA") ? "EdDSA" : method.toUpperCase(Locale.ROOT),
                        file(options.get(PRIVATE_KEY)),
                        file(options.get(PUBLIC_KEY))),
                lifetime(options.getOrDefault(LIFETIME, "5m")));
    }

    private static byte @Nullable [] file(@Nullable String path) {
        try {
            return path == null ? null : Files.readAllBytes(Path.of(path));
        } catch (IOException e) {
            throw new IllegalArgumentException("the key file " + path + " cannot be read: " + e, e);
        }
    }

    private static Duration lifetime(String text) {
        try {
            Duration lifetime = Duration.parse("PT" + text);
            if (lifetime.compareTo(Duration.ofSeconds(1)) >= 0) {
                return lifetime;
            }
        } catch (DateTimeException e) {
            // Fall through to the error below.
        }
        throw new IllegalArgumentException("ttl must be 1s or more, such as 300s, 5m or 1h30m; got " + text);
    }

    public CallerTokens tokens(Logins logins) {
        return key == null ? CallerTokens.simple(logins) : new JwtTokens(key, lifetime, logins, InstantSource.system());
    }
}
