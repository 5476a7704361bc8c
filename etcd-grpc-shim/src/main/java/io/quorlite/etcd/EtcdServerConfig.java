package io.quorlite.etcd;

import io.quorlite.server.ClientLimits;
import io.quorlite.tls.CertificateCheck;
import io.quorlite.tls.TlsIdentity;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The immutable settings of an {@link EtcdServer}. See {@link Builder} for the defaults.
 *
 * @param listen TCP addresses, and Unix sockets as {@link java.net.UnixDomainSocketAddress}
 * @param version the etcd version to report; clients use it to decide which features are available
 * @param electionTimeout the store's election timeout. After three election timeouts without a leader, but no sooner
 *     than etcd's three seconds, calls that require a leader are rejected and their streams are closed
 * @param requestBytesMax the size limit of a write request, in bytes
 * @param concurrentStreamsMax the limit of open streams per connection
 * @param security the mutual TLS settings for the TCP addresses, or null for plaintext
 * @param clients the resource limits that all clients share, or null to derive them from the process's resources at
 *     startup
 * @param watchProgressInterval the interval of progress notifications for idle watches that request them, like etcd's
 *     {@code --watch-progress-notify-interval}, or null to keep the store's setting
 * @param pageOrigins the CORS origins that may call the JSON API, such as {@code https://ui.example.org}, or {@code *}
 *     for all, like etcd's {@code --cors}
 */
public record EtcdServerConfig(
        List<SocketAddress> listen,
        String version,
        Duration electionTimeout,
        int requestBytesMax,
        int concurrentStreamsMax,
        @Nullable Security security,
        @Nullable ClientLimits clients,
        @Nullable Duration watchProgressInterval,
        Set<String> pageOrigins) {
    /**
     * The etcd version that the server reports by default: the newest one whose features are fully implemented. A
     * Kubernetes API server that sees this version enables its features that rely on watch progress notifications.
     */
    public static final String DEFAULT_VERSION = "3.7.1";

    public EtcdServerConfig {
        listen = List.copyOf(listen);
        pageOrigins = Set.copyOf(pageOrigins);
        if (listen.isEmpty()) {
            throw new IllegalArgumentException("no address to listen on");
        }
        if (!version.matches("\\d+\\.\\d+\\.\\d+.*")) {
            throw new IllegalArgumentException("invalid etcd version '" + version + "': expected major.minor.patch");
        }
        if (watchProgressInterval != null && watchProgressInterval.toMillis() <= 0) {
            throw new IllegalArgumentException("watchProgressInterval must be positive: " + watchProgressInterval);
        }
    }

    public ClientLimits clientLimits() {
        return clients == null ? ClientLimits.ofThisProcess() : clients;
    }

    /**
     * The mutual TLS settings of the server.
     *
     * @param identity the server's certificate and key, and the CAs that it trusts
     * @param check an additional check of a client's certificate after chain validation
     */
    public record Security(TlsIdentity identity, CertificateCheck check) {}

    /** Returns the cluster version: the major and minor numbers of the reported version, with patch level 0. */
    public String clusterVersion() {
        String[] numbers = version.split("\\.", 3);
        return numbers[0] + "." + numbers[1] + ".0";
    }

    /** Returns a builder with the default settings. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * A builder of {@link EtcdServerConfig}. At least one listen address is required. The defaults are
     * {@link EtcdServerConfig#DEFAULT_VERSION}, an election timeout of 500 ms, 1.5 MiB per write request, 10,000
     * streams per connection, plaintext and no CORS origins. Not thread-safe.
     */
    public static final class Builder {
        private final List<SocketAddress> listen = new ArrayList<>();
        private String version = DEFAULT_VERSION;
        private Duration electionTimeout = Duration.ofMillis(500);
        private int requestBytesMax = 1_572_864; // etcd's 1.5 MiB
        private int concurrentStreamsMax = 10_000;
        private @Nullable Security security;
        private @Nullable ClientLimits clients;
        private @Nullable Duration watchProgressInterval;
        private Set<String> pageOrigins = Set.of();

        private Builder() {}

        /** Adds a TCP address or a {@link java.net.UnixDomainSocketAddress} to listen on. */
        public Builder listen(SocketAddress address) {
            listen.add(address);
            return this;
        }

        /** Adds a TCP address to listen on. Port 0 selects a free port; see {@link EtcdServer#port}. */
        public Builder listen(String host, int port) {
            return listen(new InetSocketAddress(host, port));
        }

        /** Sets the etcd version to report, as major.minor.patch. */
        public Builder version(String version) {
            this.version = version;
            return this;
        }

        /**
         * Sets the election timeout that the store is configured with. After three such timeouts without a leader, but
         * no sooner than three seconds, the server rejects calls that require a leader.
         */
        public Builder electionTimeout(Duration electionTimeout) {
            this.electionTimeout = electionTimeout;
            return this;
        }

        /** Sets the size limit of a write request, in bytes. */
        public Builder requestBytesMax(int requestBytesMax) {
            this.requestBytesMax = requestBytesMax;
            return this;
        }

        /** Sets the limit of open streams per connection. */
        public Builder concurrentStreamsMax(int concurrentStreamsMax) {
            this.concurrentStreamsMax = concurrentStreamsMax;
            return this;
        }

        /** Enables mutual TLS on the TCP addresses. Unix sockets stay in plaintext. */
        public Builder security(Security security) {
            this.security = security;
            return this;
        }

        /** Sets the resource limits that all clients share. */
        public Builder clients(ClientLimits clients) {
            this.clients = clients;
            return this;
        }

        /**
         * Sets the interval of watch progress notifications. It applies to all clients of the store, including those of
         * other servers.
         */
        public Builder watchProgressInterval(Duration watchProgressInterval) {
            this.watchProgressInterval = watchProgressInterval;
            return this;
        }

        /** Sets the CORS origins that may call the JSON API; {@code *} allows all. */
        public Builder pageOrigins(Set<String> pageOrigins) {
            this.pageOrigins = pageOrigins;
            return this;
        }

        /**
         * Returns the settings.
         *
         * @throws IllegalArgumentException if there is no listen address, the version is malformed, or the watch
         *     progress interval is less than 1 ms
         */
        public EtcdServerConfig build() {
            return new EtcdServerConfig(
                    listen,
                    version,
                    electionTimeout,
                    requestBytesMax,
                    concurrentStreamsMax,
                    security,
                    clients,
                    watchProgressInterval,
                    pageOrigins);
        }
    }
}
