package io.quorlite.agent.etcd.tls;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.slf4j.LoggerFactory;

/**
 * The permitted TLS versions and cipher suites, with the JDK's names.
 *
 * @param cipherSuites empty for the JDK's defaults
 */
public record TlsVersions(List<String> protocols, List<String> cipherSuites) {
    private static final List<String> VERSIONS = List.of("TLS1.2", "TLS1.3");

    /** Matches the form of the TLS 1.2 cipher suites that etcd knows. The JDK has disabled the weak ones among them. */
    private static final Pattern ETCD_SUITE = Pattern.compile("TLS_(RSA|ECDHE_RSA|ECDHE_ECDSA)_WITH_"
            + "(RC4_128_SHA|3DES_EDE_CBC_SHA|AES_(128|256)_(CBC_SHA|CBC_SHA256|GCM_SHA256|GCM_SHA384))");

    /**
     * Translates etcd's flags. As in etcd, {@code suites} restricts only TLS 1.2.
     *
     * @param min the oldest version, or empty for TLS 1.2
     * @param max the newest version, or empty for TLS 1.3
     * @throws AgentException if a version or suite is unknown, or the flags permit no connection
     */
    public static TlsVersions of(String min, String max, List<String> suites) {
        int oldest = min.isEmpty() ? 0 : version("--tls-min-version", min);
        int newest = max.isEmpty() ? VERSIONS.size() - 1 : version("--tls-max-version", max);
        if (oldest > newest) {
            throw invalid("min version (" + min + ") is greater than max version (" + max
                    + "); correct --tls-min-version or --tls-max-version");
        }
        if (oldest > 0 && !suites.isEmpty()) {
            throw invalid("cipher suites cannot be configured when only TLS1.3 is enabled; remove --cipher-suites");
        }
        List<String> protocols = VERSIONS.subList(oldest, newest + 1).stream()
                .map(version -> version.replace("TLS", "TLSv"))
                .toList();
        return new TlsVersions(protocols, suites.isEmpty() ? List.of() : suites(suites));
    }

    private static int version(String flag, String text) {
        int index = VERSIONS.indexOf(text);
        if (index < 0) {
            throw invalid(flag + ": unexpected TLS version \"" + text + "\" (must be one of: TLS1.2, TLS1.3)");
        }
        return index;
    }

    private static List<String> suites(List<String> wanted) {
        List<String> available = availableSuites();
        List<String> enabled = new ArrayList<>(available.stream()
                .filter(suite -> !suite.contains("_WITH_"))
                .toList()); // the TLS 1.3 suites, which are always enabled
        for (String name : wanted) {
            String suite = name.endsWith("_CHACHA20_POLY1305")
                    ? name + "_SHA256"
                    : name; // Go's older names lack the _SHA256 suffix
            if (available.contains(suite)) {
                enabled.add(suite);
            } else if (ETCD_SUITE.matcher(suite).matches()) {
                LoggerFactory.getLogger(TlsVersions.class)
                        .warn("--cipher-suites: {} is not offered, because this JDK has disabled it as weak", name);
            } else {
                throw invalid("--cipher-suites: unexpected TLS cipher suite \"" + name
                        + "\"; use names such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
            }
        }
        return enabled.stream().distinct().toList();
    }

    private static List<String> availableSuites() {
        try {
            return List.of(SSLContext.getDefault().getDefaultSSLParameters().getCipherSuites());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK provides no TLS", e);
        }
    }

    private static AgentException invalid(String message) {
        return new AgentException(ErrorKind.USAGE, message);
    }

    SSLParameters restrict(SSLParameters parameters) {
        parameters.setProtocols(protocols.toArray(String[]::new));
        if (!cipherSuites.isEmpty()) {
            parameters.setCipherSuites(cipherSuites.toArray(String[]::new));
        }
        return parameters;
    }
}
