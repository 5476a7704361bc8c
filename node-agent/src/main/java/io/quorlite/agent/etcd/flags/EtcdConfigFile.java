package io.quorlite.agent.etcd.flags;

import io.quorlite.node.internal.host.config.ConfigFiles;
import io.quorlite.node.internal.host.config.Spelling;
import io.quorlite.node.internal.support.error.AgentException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Translates etcd's configuration file, which is YAML or JSON, to flags. */
final class EtcdConfigFile {
    private static final String CLIENT_SECTION = "client-transport-security";
    private static final String PEER_SECTION = "peer-transport-security";

    /** The flags whose values the file may give as a number of nanoseconds. */
    private static final Set<String> DURATIONS = Set.of(
            EtcdFlag.WATCH_PROGRESS_NOTIFY_INTERVAL.key(),
            EtcdFlag.WARNING_UNARY_REQUEST_DURATION.key(),
            EtcdFlag.GRPC_KEEPALIVE_MIN_TIME.key(),
            EtcdFlag.GRPC_KEEPALIVE_INTERVAL.key(),
            EtcdFlag.GRPC_KEEPALIVE_TIMEOUT.key());

    /**
     * Maps a key in a TLS section to its flag, if the two names differ. Keys of the peer section have the prefix
     * "peer-".
     */
    private static final Map<String, EtcdFlag> RENAMED = Map.of(
            "allowed-cn", EtcdFlag.CLIENT_CERT_ALLOWED_CN,
            "allowed-hostname", EtcdFlag.CLIENT_CERT_ALLOWED_HOSTNAME,
            "peer-allowed-cn", EtcdFlag.PEER_CERT_ALLOWED_CN,
            "peer-allowed-hostname", EtcdFlag.PEER_CERT_ALLOWED_HOSTNAME);

    private static final int MERGE_DEPTH_MAX = 8;

    private final Path file;
    private final List<String> warnings;
    private final Map<String, String> values = new HashMap<>();

    private EtcdConfigFile(Path file, List<String> warnings) {
        this.file = file;
        this.warnings = warnings;
    }

    /**
     * Returns the values by flag name.
     *
     * @param warnings receives a message for each unknown key
     * @throws AgentException if the file is unreadable or invalid, or if a security setting would have no effect
     */
    static Map<String, String> read(Path file, List<String> warnings) {
        EtcdConfigFile reader = new EtcdConfigFile(file, warnings);
        Map<?, ?> document = ConfigFiles.firstMapping(
                file, () -> warnings.add(file + ": ignoring everything after the first YAML document, as etcd does"));
        reader.merged(document, 0).forEach(reader::entry);
        // Supply the default: --listen-client-urls requires --advertise-client-urls on the command line, but not in a
        // file.
        reader.values.putIfAbsent(EtcdFlag.ADVERTISE_CLIENT_URLS.key(), EtcdFlag.ADVERTISE_CLIENT_URLS.defaultValue());
        return reader.values;
    }

    /**
     * Returns the entries by lower-case name, with those of the merge key {@code <<} that the mapping does not
     * override.
     */
    private Map<String, @Nullable Object> merged(Map<?, ?> mapping, int depth) {
        Map<String, @Nullable Object> entries = new LinkedHashMap<>();
        mapping.forEach((name, value) -> entries.put(lowerCase(name), value));
        Object merge = entries.remove("<<");
        for (Object source :
                merge instanceof List<?> list ? list : Stream.ofNullable(merge).toList()) {
            if (!(source instanceof Map<?, ?> inherited) || depth == MERGE_DEPTH_MAX) {
                throw FlagParser.usage(
                        file + ": '<<' must refer to a mapping or a list of mappings, and not to itself");
            }
            merged(inherited, depth + 1).forEach((name, value) -> {
                if (!entries.containsKey(name)) {
                    entries.put(name, value);
                }
            });
        }
        return entries;
    }

    private void entry(String name, @Nullable Object value) {
        if (name.equals(CLIENT_SECTION) || name.equals(PEER_SECTION)) {
            tlsSection(name, value);
        } else if (name.equals("discovery-config") && value instanceof Map<?, ?> discovery) {
            discovery.forEach((key, item) -> {
                if (lowerCase(key).endsWith("token")) {
                    put("discovery-token", item);
                }
            });
        } else {
            String key = FlagParser.key(name);
            if (key != null) {
                put(key, value);
            } else if (resemblesSecuritySetting(name) && !isUnset(value)) {
                throw unknownSecurityKey(name);
            } else {
                warnings.add(file + ": ignoring the key '" + name + "', which Quorlite does not know");
            }
        }
    }

    private void tlsSection(String section, @Nullable Object content) {
        if (content == null) {
            return;
        }
        if (!(content instanceof Map<?, ?> entries)) {
            throw FlagParser.usage(file + ": " + section + " must be a mapping with keys such as cert-file");
        }
        merged(entries, 0).forEach((name, value) -> {
            boolean redundant = section.equals(PEER_SECTION) && name.startsWith("peer-");
            String prefixed = (section.equals(PEER_SECTION) && !redundant ? "peer-" : "") + name;
            EtcdFlag renamed = RENAMED.get(prefixed);
            String key = renamed == null ? FlagParser.key(prefixed) : renamed.key();
            if (redundant && !prefixed.equals(EtcdFlag.PEER_CLIENT_CERT_AUTH.key()) && !isUnset(value)) {
                throw unknownSecurityKey(section + "." + name);
            } else if (redundant) {
                warnings.add(file + ": ignoring " + section + "." + name
                        + ", as etcd does; peers need a certificate if trusted-ca-file is set");
            } else if (key != null) {
                put(key, value);
            } else if (!isUnset(value)
                    && !prefixed.equals(
                            "skip-client-san-verification")) { // ignored: etcd checks only peers' SANs, never clients'
                throw unknownSecurityKey(section + "." + name);
            }
        });
    }

    private static boolean isUnset(@Nullable Object value) {
        return value == null || value.equals("");
    }

    private static boolean resemblesSecuritySetting(String name) {
        return name.contains("security")
                || Arrays.stream(EtcdFlag.values())
                        .anyMatch(flag -> flag.isSecurity() && Spelling.distance(flag.key(), name) <= 2);
    }

    private AgentException unknownSecurityKey(String name) {
        return FlagParser.usage(file + ": the key '" + name
                + "' is unknown, and a security setting is never ignored; correct or remove the key");
    }

    private void put(String key, @Nullable Object value) {
        if (value == null) {
            return;
        }
        String text = value instanceof List<?> items
                ? items.stream().map(String::valueOf).collect(Collectors.joining(","))
                : value instanceof Number number
                        ? plain(number) + (DURATIONS.contains(key) ? "ns" : "")
                        : value.toString();
        if (text.isEmpty()) {
            return;
        }
        // etcd reads YAML 1.1, which has more words for booleans.
        String word = switch (text.toLowerCase(Locale.ROOT)) {
            case "yes", "y", "on" -> "true";
            case "no", "n", "off" -> "false";
            default -> text;
        };
        values.put(key, FlagParser.isBoolean(key) ? FlagParser.normalized(key, word, file + ": " + key) : text);
    }

    /** Formats a number without an exponent. Helm and other Go programs write large integers as 8.589934592e+09. */
    private static String plain(Number number) {
        return number instanceof Double real && Double.isFinite(real)
                ? BigDecimal.valueOf(real).stripTrailingZeros().toPlainString()
                : number.toString();
    }

    private static String lowerCase(@Nullable Object key) {
        return String.valueOf(key).toLowerCase(Locale.ROOT);
    }
}
