package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How to reach an S3 server. A null component is not set, so the AWS variable or the default applies. The variables and
 * files are checked only when a target is used, so that a node without S3 never fails because of them.
 *
 * @param pathStyle whether the bucket is part of the path; null to decide by the endpoint
 * @param proxy may contain a password
 * @param variables the environment variables that concern S3; may contain secrets
 * @param versionsAt the time as of which to read a versioned bucket; null for the current objects
 */
public record S3Settings(
        @Nullable URI endpoint,
        @Nullable String region,
        @Nullable Boolean pathStyle,
        @Nullable Path caFile,
        @Nullable URI proxy,
        @Nullable Path credentialsFile,
        @Nullable String profile,
        Map<String, String> variables,
        @Nullable Instant versionsAt) {
    /** The configuration keys that these settings are read from. */
    public static final List<SettingKey> KEYS = List.of(
            SettingKey.BACKUP_S3_ENDPOINT,
            SettingKey.BACKUP_S3_REGION,
            SettingKey.BACKUP_S3_PATH_STYLE,
            SettingKey.BACKUP_S3_CA_FILE,
            SettingKey.BACKUP_S3_PROXY,
            SettingKey.BACKUP_S3_CREDENTIALS_FILE,
            SettingKey.BACKUP_S3_PROFILE);

    private static final Pattern VARIABLE = Pattern.compile("AWS_.*|HOME|(?i:https?_proxy|no_proxy)");
    private static final Pattern REGION = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final int PORT_MAX = 65_535;

    public S3Settings {
        variables = variables.entrySet().stream()
                .filter(entry -> VARIABLE.matcher(entry.getKey()).matches()
                        && !entry.getValue().isBlank())
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, entry -> entry.getValue().strip()));
    }

    /**
     * Reads the settings from a configuration and this process's environment.
     *
     * @param dataDirectory the base of relative paths
     * @throws AgentException if a setting is invalid
     */
    public static S3Settings of(Configuration config, Path dataDirectory) {
        return of(config, dataDirectory, System.getenv());
    }

    /** Reads the settings from a configuration and the given environment variables. */
    public static S3Settings of(Configuration config, Path dataDirectory, Map<String, String> environment) {
        Path root = dataDirectory.toAbsolutePath().normalize();
        String style = config.choice(SettingKey.BACKUP_S3_PATH_STYLE, "auto", "true", "false");
        return new S3Settings(
                read(config, SettingKey.BACKUP_S3_ENDPOINT, S3Settings::parseEndpoint),
                read(config, SettingKey.BACKUP_S3_REGION, S3Settings::parseRegion),
                style.equals("auto") ? null : Boolean.valueOf(style),
                read(config, SettingKey.BACKUP_S3_CA_FILE, root::resolve),
                read(config, SettingKey.BACKUP_S3_PROXY, S3Settings::parseProxy),
                read(config, SettingKey.BACKUP_S3_CREDENTIALS_FILE, root::resolve),
                read(config, SettingKey.BACKUP_S3_PROFILE, text -> text),
                environment,
                null);
    }

    public S3Settings withVersionsAt(Instant time) {
        return new S3Settings(endpoint, region, pathStyle, caFile, proxy, credentialsFile, profile, variables, time);
    }

    private static <T> @Nullable T read(Configuration config, SettingKey key, Function<String, T> parser) {
        String text = config.text(key).strip();
        try {
            return text.isEmpty() ? null : parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw config.invalid(key, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Parses an endpoint. A host name alone means HTTPS. If the endpoint is invalid, the exception's message does not
     * quote it, because it may contain a secret.
     */
    public static URI parseEndpoint(String text) {
        if (text.contains("@")) {
            throw new IllegalArgumentException("cannot contain credentials; put them in an AWS credentials file");
        }
        return url(text.replaceAll("/+$", ""), "https", "must be a URL such as https://s3.example.com:9000");
    }

    /**
     * Parses a proxy's URL. A host name alone means HTTP. If the endpoint is invalid, the exception's message does not
     * quote it, because it may contain a secret.
     */
    public static URI parseProxy(String text) {
        String problem = "must be a URL such as http://proxy.example.com:3128; percent-encode a user name and password";
        URI proxy = url(text, "http", problem);
        if (proxy.getHost() == null || proxy.getRawPath().length() > 1) {
            throw new IllegalArgumentException(problem);
        }
        return proxy;
    }

    /** Validates a region's name. */
    public static String parseRegion(String text) {
        if (!REGION.matcher(text).matches()) {
            throw new IllegalArgumentException("must be a region such as eu-central-1, not '" + text + "'");
        }
        return text;
    }

    private static URI url(String text, String defaultScheme, String problem) {
        URI url;
        try {
            url = new URI(text.contains("://") ? text : defaultScheme + "://" + text);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(
                    problem); // omit the cause: it quotes the URL, which may contain a secret
        }
        HostAlias alias = new HostAlias(url);
        if (alias.isNeeded() && "https".equals(url.getScheme())) {
            throw new IllegalArgumentException(
                    "cannot use https with an underscore in the host name, for which Java cannot verify a certificate; use another name of the host, or http");
        }
        if (!List.of("http", "https").contains(String.valueOf(url.getScheme()))
                || alias.url().getHost() == null
                || alias.url().getPort() > PORT_MAX
                || url.getRawQuery() != null
                || url.getRawFragment() != null) {
            throw new IllegalArgumentException(problem);
        }
        return url;
    }

    /**
     * Returns the configuration with which a node reaches the same server, even without this process's endpoint and
     * region variables.
     */
    public Map<SettingKey, String> asConfiguration() {
        Map<SettingKey, String> values = new EnumMap<>(SettingKey.class);
        values.put(
                SettingKey.BACKUP_S3_ENDPOINT,
                endpoint != null
                        ? endpoint.toString()
                        : variable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL").orElse(""));
        values.put(
                SettingKey.BACKUP_S3_REGION,
                region != null
                        ? region
                        : variable("AWS_REGION", "AWS_DEFAULT_REGION").orElse(""));
        values.put(SettingKey.BACKUP_S3_PATH_STYLE, Objects.toString(pathStyle, ""));
        values.put(SettingKey.BACKUP_S3_CA_FILE, Objects.toString(caFile, ""));
        values.put(SettingKey.BACKUP_S3_PROXY, Objects.toString(proxy, ""));
        values.put(SettingKey.BACKUP_S3_CREDENTIALS_FILE, Objects.toString(credentialsFile, ""));
        values.put(SettingKey.BACKUP_S3_PROFILE, Objects.toString(profile, ""));
        values.values().removeIf(String::isEmpty);
        return values;
    }

    /** Returns the value of the first of these variables that is set. */
    Optional<String> variable(String... names) {
        return Stream.of(names).map(variables::get).filter(Objects::nonNull).findFirst();
    }

    /** Parses the first of these variables that is set. */
    <T> Optional<T> variable(Function<String, T> parser, String... names) throws TargetException {
        for (String name : names) {
            try {
                if (variables.containsKey(name)) {
                    return variable(name).map(parser);
                }
            } catch (IllegalArgumentException e) {
                throw new TargetException(ErrorKind.USAGE, name + ": " + e.getMessage());
            }
        }
        return Optional.empty();
    }

    @Override
    public String toString() {
        return "S3Settings[endpoint=" + endpoint + ", region=" + region + ", pathStyle=" + pathStyle + ", caFile="
                + caFile + ", proxy=" + (proxy == null ? null : proxy.getHost()) + ", credentialsFile="
                + credentialsFile + ", profile=" + profile + "]";
    }
}
