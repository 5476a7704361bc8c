package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.support.error.ErrorKind;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Selects the proxy for an S3 endpoint, by the rules that curl and Go programs share. Does no I/O. */
final class S3Proxies {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|::1");
    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
    private static final Pattern IPV4_NETWORK = Pattern.compile("(" + IPV4 + ")/(?<bits>3[0-2]|[12]?\\d)");

    private S3Proxies() {}

    /**
     * Returns the configured proxy, or else the proxy in the environment variables, such as {@code HTTPS_PROXY}. The
     * variables never apply to a loopback address, or to a name with an underscore.
     */
    static Optional<URI> select(S3Settings settings, URI endpoint) throws TargetException {
        if (new HostAlias(endpoint).isNeeded()) {
            if (settings.proxy() != null) {
                throw new TargetException(
                        ErrorKind.USAGE,
                        "cannot reach " + endpoint
                                + " through a proxy, because the host name has an underscore; use another name of the host");
            }
            return Optional.empty();
        }
        if (settings.proxy() != null) {
            return Optional.of(settings.proxy());
        }
        String host = endpoint.getHost().toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
        boolean secure = endpoint.getScheme().equals("https");
        int port = endpoint.getPort() >= 0 ? endpoint.getPort() : secure ? 443 : 80;
        String exceptions = settings.variable("NO_PROXY", "no_proxy").orElse("").toLowerCase(Locale.ROOT);
        if (LOOPBACK.matcher(host).matches()
                || Stream.of(exceptions.split("[,\\s]+")).anyMatch(entry -> matches(entry, host, port))) {
            return Optional.empty();
        }
        return secure
                ? settings.variable(S3Settings::parseProxy, "HTTPS_PROXY", "https_proxy")
                : settings.variable(S3Settings::parseProxy, "HTTP_PROXY", "http_proxy");
    }

    private static boolean matches(String entry, String host, int port) {
        Matcher network = IPV4_NETWORK.matcher(entry);
        if (network.matches()) {
            int hostBits = Integer.SIZE - Integer.parseInt(network.group("bits"));
            return IPV4.matcher(host).matches() && (address(host) ^ address(network.group(1))) >> hostBits == 0;
        }
        String domain = entry.replaceAll("^\\*?\\.|:" + port + "$|[\\[\\]]", "");
        return entry.equals("*") || (!domain.isEmpty() && (host.equals(domain) || host.endsWith("." + domain)));
    }

    private static long address(String ipv4) {
        return Stream.of(ipv4.split("\\.")).mapToLong(Long::parseLong).reduce(0, (high, low) -> high << 8 | low);
    }
}
