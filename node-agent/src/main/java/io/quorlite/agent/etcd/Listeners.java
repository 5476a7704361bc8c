package io.quorlite.agent.etcd;

import static io.quorlite.agent.etcd.flags.EtcdFlag.ADVERTISE_CLIENT_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.ENABLE_GRPC_GATEWAY;
import static io.quorlite.agent.etcd.flags.EtcdFlag.HOST_WHITELIST;
import static io.quorlite.agent.etcd.flags.EtcdFlag.INITIAL_ADVERTISE_PEER_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.LISTEN_CLIENT_HTTP_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.LISTEN_CLIENT_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.LISTEN_METRICS_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.LISTEN_PEER_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_SKIP_CLIENT_SAN_VERIFICATION;

import io.quorlite.agent.etcd.flags.EtcdFlag;
import io.quorlite.agent.etcd.flags.EtcdUrl;
import io.quorlite.agent.etcd.flags.FlagValues;
import io.quorlite.agent.etcd.peer.EtcdPeerPort;
import io.quorlite.agent.etcd.tls.FileTls;
import io.quorlite.node.internal.cluster.pki.IpLiteral;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.PeerAddress;
import io.quorlite.server.internal.grpc.ClientListener;
import io.quorlite.server.internal.grpc.ClientListener.Protocol;
import io.quorlite.server.internal.grpc.ConnectionSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client, metrics and peer listeners that etcd's URL flags describe. Creating them binds nothing.
 *
 * @param probes the TCP metrics listeners again, in the form in which {@link StartingProbes} serves them
 * @param tls the certificates of the client ports and of the peer port, as far as they use TLS
 */
record Listeners(List<ClientListener> clients, EtcdPeerPort peers, List<EtcdPeerPort> probes, List<FileTls> tls) {
    private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

    /**
     * Validates the URLs and loads the certificates.
     *
     * @throws AgentException if the flags are invalid
     */
    static Listeners of(FlagValues flags, Path dataDirectory) throws IOException {
        if (flags.isSet(LISTEN_CLIENT_URLS) && !flags.isSet(ADVERTISE_CLIENT_URLS)) {
            throw usage(ADVERTISE_CLIENT_URLS + " is required when " + LISTEN_CLIENT_URLS + " is set explicitly");
        }
        List<EtcdUrl> clientUrls = Stream.of(LISTEN_CLIENT_URLS, LISTEN_CLIENT_HTTP_URLS, LISTEN_METRICS_URLS)
                .flatMap(flag -> flags.urls(flag).stream())
                .toList();
        FileTls clientTls = TlsOptions.CLIENT.load(flags, clientUrls, dataDirectory);
        List<ClientListener> clients = clients(flags, clientTls);
        EtcdPeerPort peers = peers(flags, dataDirectory);
        List<EtcdPeerPort> probes = flags.urls(LISTEN_METRICS_URLS).stream()
                .filter(url -> !url.isUnix())
                .map(url -> new EtcdPeerPort(
                        List.of((InetSocketAddress) url.socketAddress()),
                        null,
                        url.usesTls() ? clientTls : null,
                        false))
                .toList();
        return new Listeners(
                clients,
                peers,
                probes,
                Stream.concat(Stream.ofNullable(clientTls), Stream.ofNullable(peers.tls()))
                        .toList());
    }

    /** Returns the earliest expiry time of this member's certificates, or null if it has none. */
    @Nullable Instant certificateExpiry() {
        return tls.stream().map(FileTls::expiry).min(Comparator.naturalOrder()).orElse(null);
    }

    private static List<ClientListener> clients(FlagValues flags, @Nullable FileTls tls) {
        Set<Protocol> http = flags.isOn(ENABLE_GRPC_GATEWAY)
                ? EnumSet.of(Protocol.PROBES, Protocol.JSON)
                : EnumSet.of(Protocol.PROBES);
        Set<Protocol> main = EnumSet.of(Protocol.GRPC);
        if (!flags.isSet(LISTEN_CLIENT_HTTP_URLS)) {
            main.addAll(http);
        }
        Map<EtcdFlag, Set<Protocol>> protocols = new LinkedHashMap<>();
        protocols.put(LISTEN_CLIENT_URLS, main);
        protocols.put(LISTEN_CLIENT_HTTP_URLS, http);
        protocols.put(LISTEN_METRICS_URLS, Set.of(Protocol.PROBES));
        ConnectionSecurity security = tls == null ? null : new ConnectionSecurity(tls::accepting, tls::revocation);

        List<ClientListener> listeners = new ArrayList<>();
        protocols.forEach((flag, served) -> {
            Map<SocketAddress, List<EtcdUrl>> byAddress = new LinkedHashMap<>();
            for (EtcdUrl url : flags.urls(flag)) {
                byAddress
                        .computeIfAbsent(bindable(flags, flag, url), key -> new ArrayList<>())
                        .add(url);
            }
            boolean metrics = flag == LISTEN_METRICS_URLS;
            byAddress.forEach((address, urls) -> {
                boolean plaintext = urls.stream().anyMatch(url -> !url.usesTls());
                if (plaintext && !metrics) {
                    warnOfPlaintext(address, "clients", tls != null);
                }
                listeners.add(new ClientListener(
                        address,
                        plaintext,
                        urls.stream().anyMatch(EtcdUrl::usesTls) ? security : null,
                        served,
                        false,
                        allowedHosts(flags, address, metrics)));
            });
        });
        return listeners;
    }

    /** As in etcd, {@code --host-whitelist} does not restrict a metrics listener. */
    private static Predicate<String> allowedHosts(FlagValues flags, SocketAddress address, boolean metrics) {
        List<String> listed = flags.list(HOST_WHITELIST);
        Predicate<String> isListed =
                host -> listed.contains("*") || listed.stream().anyMatch(host::equalsIgnoreCase);
        if (!listed.isEmpty() && !metrics) {
            return isListed;
        }
        List<String> advertised = flags.urls(ADVERTISE_CLIENT_URLS).stream()
                .filter(url -> !url.isUnix())
                .map(url -> url.address().host())
                .toList();
        return ClientListener.defaultHosts(address)
                .or(isListed)
                .or(host -> advertised.stream().anyMatch(host::equalsIgnoreCase));
    }

    private static EtcdPeerPort peers(FlagValues flags, Path dataDirectory) throws IOException {
        List<EtcdUrl> urls = flags.urls(LISTEN_PEER_URLS);
        if (urls.isEmpty()) {
            throw flags.invalid(LISTEN_PEER_URLS, "give at least one URL");
        }
        List<EtcdUrl> advertised =
                flags.isSet(INITIAL_ADVERTISE_PEER_URLS) ? flags.urls(INITIAL_ADVERTISE_PEER_URLS) : List.of();
        if (Stream.concat(urls.stream(), advertised.stream())
                .anyMatch(url -> url.isUnix() || url.usesTls() != urls.get(0).usesTls())) {
            throw usage("the URLs in " + LISTEN_PEER_URLS + " and " + INITIAL_ADVERTISE_PEER_URLS
                    + " must be all http or all https, because a member has one peer address, over TCP");
        }
        List<InetSocketAddress> addresses = urls.stream()
                .map(url -> (InetSocketAddress) bindable(flags, LISTEN_PEER_URLS, url))
                .distinct()
                .toList();
        FileTls tls = TlsOptions.PEER.load(flags, urls, dataDirectory);
        if (tls == null) {
            addresses.forEach(address -> warnOfPlaintext(address, "peers", false));
        }
        PeerAddress own = flags.isSet(INITIAL_ADVERTISE_PEER_URLS)
                ? flags.urls(INITIAL_ADVERTISE_PEER_URLS).get(0).address()
                : null;
        return new EtcdPeerPort(addresses, own, tls, !flags.isOn(PEER_SKIP_CLIENT_SAN_VERIFICATION));
    }

    private static SocketAddress bindable(FlagValues flags, EtcdFlag flag, EtcdUrl url) {
        if (!url.isUnix()
                && !url.address().host().equals("localhost")
                && IpLiteral.parse(url.address().host()).isEmpty()) {
            throw flags.invalid(flag, "expected IP in URL for binding (" + url + ")");
        }
        return url.socketAddress();
    }

    /** Warns of a listener without TLS that other hosts can reach, or that bypasses the TLS of other listeners. */
    private static void warnOfPlaintext(SocketAddress address, String whom, boolean besideTls) {
        if (address instanceof InetSocketAddress tcp
                && (besideTls || !tcp.getAddress().isLoopbackAddress())) {
            LOG.warn(
                    "serving {} on {}:{} without TLS or certificate checks: traffic can be read and forged; use https URLs",
                    whom,
                    tcp.getHostString(),
                    tcp.getPort());
        }
    }

    /**
     * Deletes the Unix sockets that an earlier process left at the listeners' paths.
     *
     * @throws IOException if a path is another kind of file or a socket that is in use, which binding would delete
     */
    void deleteStaleSockets() throws IOException {
        for (ClientListener listener : clients) {
            if (listener.address() instanceof UnixDomainSocketAddress socket
                    && Files.exists(socket.getPath(), LinkOption.NOFOLLOW_LINKS)) {
                if (!Files.readAttributes(socket.getPath(), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                                .isOther()
                        || accepts(socket)) {
                    throw new IOException("cannot listen on " + socket
                            + ": the path is a file or a socket that is in use; choose another path");
                }
                Files.delete(socket.getPath());
            }
        }
    }

    private static boolean accepts(UnixDomainSocketAddress socket) {
        try (SocketChannel channel = SocketChannel.open(socket)) {
            return channel.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private static AgentException usage(String message) {
        return new AgentException(ErrorKind.USAGE, message);
    }
}
