package io.quorlite.jdbc.session.internal;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * A parsed JDBC URL: {@code jdbc:quorlite:embedded:NODE/DATABASE} for a node in this process, or
 * {@code jdbc:quorlite://HOST:PORT,HOST:PORT/DATABASE} over the network. Options may follow as {@code ?name=value&…}.
 *
 * @param embedded whether the node runs in this process
 * @param nodes the embedded node's name, or the addresses to try
 * @param options the URL's options, merged with the application's connection properties
 */
public record DatabaseUrl(boolean embedded, List<String> nodes, String database, Map<String, String> options) {
    public static final String PREFIX = "jdbc:quorlite:";

    private static final String EMBEDDED = PREFIX + "embedded:";
    private static final String REMOTE = PREFIX + "//";
    private static final String ESCAPES = "escape & in a value as %26, and % as %25";

    /** The options that remain after the driver has removed those of sqlite-jdbc, in alphabetical order. */
    private static final List<String> OPTIONS = List.of(
            "cacert",
            "cert",
            "connectTimeout",
            "create",
            "key",
            "password",
            "preferLeader",
            "readLevel",
            "tls",
            "transactionMode",
            "user");

    public DatabaseUrl {
        nodes = List.copyOf(nodes);
        options = Map.copyOf(options);
    }

    /**
     * Parses a JDBC URL. Error messages never quote the URL, because any part of a malformed URL may belong to a
     * password.
     *
     * @param more options that override those in the URL
     * @throws IllegalArgumentException if the URL is malformed
     */
    public static DatabaseUrl parse(String url, Map<String, String> more) {
        boolean embedded = url.startsWith(EMBEDDED);
        if (!embedded && !url.startsWith(REMOTE)) {
            throw invalidUrl();
        }
        int query = url.indexOf('?');
        String path = url.substring((embedded ? EMBEDDED : REMOTE).length(), query < 0 ? url.length() : query);
        if (!embedded && path.contains("@")) {
            throw new IllegalArgumentException("credentials before the host (user@host) are not supported; use "
                    + REMOTE + "HOST:PORT/DATABASE?user=NAME&password=…; " + ESCAPES);
        }
        int slash = path.indexOf('/');
        if (slash <= 0 || slash == path.length() - 1 || path.indexOf('/', slash + 1) > 0) {
            throw invalidUrl();
        }
        Map<String, String> options = new LinkedHashMap<>();
        if (query >= 0) {
            String[] written = url.substring(query + 1).split("&");
            for (int i = 0; i < written.length; i++) {
                String option = written[i];
                if (option.isEmpty()) {
                    continue;
                }
                int equals = option.indexOf('=');
                if (equals <= 0) {
                    throw new IllegalArgumentException(
                            "option " + (i + 1) + " in the URL is not of the form name=value; " + ESCAPES);
                }
                options.put(decode(option.substring(0, equals)), decode(option.substring(equals + 1)));
            }
        }
        options.putAll(more);
        String nodes = path.substring(0, slash);
        return new DatabaseUrl(
                embedded,
                embedded ? List.of(nodes) : List.of(nodes.split(",")),
                decode(path.substring(slash + 1)),
                options);
    }

    /**
     * Checks the names of the options that the driver passes to a session provider.
     *
     * @throws SessionException if an option is unknown
     */
    public static void requireKnown(Map<String, String> options) throws SessionException {
        for (String name : new TreeSet<>(options.keySet())) {
            if (!OPTIONS.contains(name)) {
                // The unknown name may be the tail of a password with an unescaped '&', so do not echo it.
                throw new SessionException(
                        Condition.INVALID_URL,
                        (options.containsKey("password")
                                        ? "unknown option, or the password contains a & that is not escaped as %26"
                                        : "unknown option \"" + name + "\"")
                                + "; valid options are " + String.join(", ", OPTIONS) + " and those of sqlite-jdbc");
            }
        }
    }

    /** Returns the URL without its options, which may contain secrets. */
    @Override
    public String toString() {
        return (embedded ? EMBEDDED : REMOTE) + String.join(",", nodes) + "/" + database;
    }

    private static IllegalArgumentException invalidUrl() {
        return new IllegalArgumentException(
                "invalid JDBC URL; use " + EMBEDDED + "NODE/DATABASE or " + REMOTE + "HOST:PORT/DATABASE");
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            // not chained as the cause, because its message may quote part of a password
            throw new IllegalArgumentException(
                    "the URL contains a % that is not followed by two hexadecimal digits; " + ESCAPES);
        }
    }
}
