package io.quorlite.node.internal.setup;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.node.internal.cluster.pki.IpLiteral;
import io.quorlite.node.internal.cluster.pki.LeafCertificates;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.host.config.ConfigFiles;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.host.sysinfo.Finding;
import io.quorlite.node.internal.host.sysinfo.Finding.Verdict;
import io.quorlite.node.internal.host.sysinfo.HostChecks;
import io.quorlite.node.internal.host.sysinfo.Port;
import io.quorlite.node.internal.runtime.DirectoryHolder;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The setup that {@code init} and {@code join} share: chooses a new node's name and addresses and writes its
 * configuration file.
 */
public final class NodeSetup {
    private static final int NAME_LENGTH = 64;

    private final DataFolder folder;
    private final Map<SettingKey, String> settings = new EnumMap<>(SettingKey.class);
    private String addressWarning = "";

    private NodeSetup(DataFolder folder) {
        this.folder = folder;
    }

    /**
     * Chooses a new node's name and addresses. Values from the command line are used first; defaults come from existing
     * data in the directory and from the host's name and network interfaces.
     *
     * @param given the settings from the command line
     */
    public static NodeSetup of(DataFolder folder, Map<SettingKey, String> given) throws IOException {
        NodeSetup setup = new NodeSetup(folder);
        setup.settings.putAll(given);
        setup.settings.remove(SettingKey.DATA_DIR);
        setup.settings.put(SettingKey.API_VERSION, Configuration.API_VERSION);
        setup.settings.put(SettingKey.TLS_MODE, "auto");
        setup.chooseAddresses();
        setup.chooseName();
        return setup;
    }

    private void chooseAddresses() throws IOException {
        String advertise = settings.get(SettingKey.ADVERTISE_HOST);
        String host = advertise == null || advertise.isBlank() ? hostAddress() : advertise;
        // with an explicit --listen-peer, assume port forwarding and do not warn about the advertised address
        boolean forwarded = settings.containsKey(SettingKey.LISTEN_PEER);
        if (!host.startsWith("[") && host.chars().filter(c -> c == ':').count() == 1) {
            PeerAddress address = PeerAddress.parse(host); // the port in --advertise host:port is the Raft peer port
            host = address.host();
            settings.putIfAbsent(SettingKey.LISTEN_PEER, new PeerAddress(listenHost(host), address.port()).toString());
        }
        host = host.replace("[", "").replace("]", "");
        requireAdvertisable("--advertise", host);
        addressWarning = forwarded ? "" : addressWarning(host);
        settings.put(SettingKey.ADVERTISE_HOST, host);
        String listen = listenHost(host);
        settings.putIfAbsent(SettingKey.LISTEN_CLIENT, new PeerAddress(listen, NodeSettings.CLIENT_PORT).toString());
        settings.putIfAbsent(SettingKey.LISTEN_PEER, new PeerAddress(listen, NodeSettings.PEER_PORT).toString());
        settings.putIfAbsent(SettingKey.LISTEN_ADMIN, new PeerAddress(listen, NodeSettings.ADMIN_PORT).toString());
    }

    /**
     * Throws unless other hosts can connect to {@code host}: it must be a host name or the IP address of one host. This
     * is checked before any file is changed, because certificates and join tokens contain the address.
     *
     * @param option names the source of the address in the error message
     */
    public static void requireAdvertisable(String option, String host) throws IOException {
        boolean name = IpLiteral.parse(host).isEmpty();
        InetAddress literal = name ? null : InetAddress.getByName(host);
        boolean malformed = name && (host.matches("[0-9.]+") || !isHostName(host));
        if (malformed || (literal != null && (literal.isAnyLocalAddress() || literal.isMulticastAddress()))) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "ADVERTISE",
                    option + ": '" + host + "' is "
                            + (malformed ? "neither an IP address nor a host name." : "not the address of one host."),
                    "Specify an address at which other nodes can reach that node. An address of this host is "
                            + hostAddress() + ".");
        }
    }

    /**
     * Returns a warning if the advertised address does not resolve or does not belong to this host, otherwise an empty
     * string. This is not an error, because the host may be behind NAT or its DNS record may not exist yet.
     */
    private static String addressWarning(String host) throws IOException {
        String problem;
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                    return "";
                }
            }
            problem = host + " is not an address of this host";
        } catch (UnknownHostException e) {
            problem = "cannot resolve " + host;
        }
        return "--advertise: " + problem
                + ". Other nodes can reach this node only if that address is forwarded to it. A local"
                + " address of this host is " + hostAddress() + ".";
    }

    /** Returns a warning if peers may be unable to reach the advertised address. */
    public Optional<String> addressWarning() {
        return Optional.of(addressWarning).filter(text -> !text.isEmpty());
    }

    private static boolean isHostName(String host) {
        try {
            return !LeafCertificates.canonicalHost(host).isEmpty();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /**
     * Returns the listen address for an advertised host. A local IP address is used as is, so that several nodes can
     * share a machine. A host name or a non-local IP address gives {@code 0.0.0.0}.
     */
    public static String listenHost(String host) throws IOException {
        boolean literal = IpLiteral.parse(host).isPresent();
        if (literal) {
            InetAddress address = InetAddress.getByName(host);
            if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                return host;
            }
        }
        return "0.0.0.0";
    }

    /**
     * Returns the first address of an active interface that is neither loopback nor link-local, preferring IPv4. Falls
     * back to 127.0.0.1.
     */
    private static String hostAddress() throws IOException {
        return NetworkInterface.networkInterfaces()
                .filter(NodeSetup::isUp)
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .min(Comparator.comparingInt(address -> address instanceof Inet4Address ? 0 : 1))
                .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
                .orElse("127.0.0.1");
    }

    private static boolean isUp(NetworkInterface network) {
        try {
            return network.isUp() && !network.isLoopback();
        } catch (IOException e) {
            return false;
        }
    }

    private void chooseName() throws IOException {
        String stored = IdentityFile.memberName(folder.root()).orElse(null);
        String given = settings.get(SettingKey.NAME);
        if (stored != null && given != null && !stored.equals(given)) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "The data in " + folder.root() + " belongs to a node named " + stored
                            + "; omit --name, or use --name " + stored);
        }
        String name = stored != null ? stored : given != null ? given : defaultName(host());
        LeafIdentity.requireName(stored != null ? "the data in " + folder.root() : "--name", name);
        settings.put(SettingKey.NAME, name);
    }

    /**
     * Returns the default node name: the machine's short host name. If the advertised {@code host} is a loopback
     * address, several nodes may share the machine, so the name uses the last octet instead: {@code n12} for
     * 127.0.0.12.
     */
    public static String defaultName(String host) throws IOException {
        if (host.startsWith("127.")) {
            return "n" + host.substring(host.lastIndexOf('.') + 1);
        }
        try {
            String name = InetAddress.getLocalHost().getHostName().replaceFirst("\\..*", "");
            return name.substring(0, Math.min(NAME_LENGTH, name.length())).replaceAll("[^A-Za-z0-9_-]", "-");
        } catch (IOException e) {
            return host.replace(':', '-');
        }
    }

    public String name() {
        return settings.getOrDefault(SettingKey.NAME, "");
    }

    public String host() {
        return settings.getOrDefault(SettingKey.ADVERTISE_HOST, "");
    }

    /** Returns the validated settings with which the node would start. */
    public NodeSettings node() {
        return NodeSettings.of(configuration(), folder.root(), "", "quorlite-cluster");
    }

    public Map<SettingKey, String> settings() {
        return Map.copyOf(settings);
    }

    public Configuration configuration() {
        return Configuration.load(settings, Map.of(), folder.config());
    }

    /** Returns the addresses that {@code node} listens on, each with the option that sets it. */
    public static List<Port> ports(NodeSettings node) {
        List<Port> ports = new ArrayList<>(List.of(
                new Port(SettingKey.LISTEN_PEER.option(), node.listenPeer()),
                new Port(SettingKey.LISTEN_ADMIN.option(), node.listenAdmin())));
        node.listenClient().stream()
                .findFirst()
                .ifPresent(client -> ports.add(0, new Port(SettingKey.LISTEN_CLIENT.option(), client)));
        PeerAddress metrics = node.listenMetrics();
        if (metrics != null) {
            ports.add(new Port(SettingKey.LISTEN_METRICS.option(), metrics));
        }
        PeerAddress sql = node.listenSql();
        if (sql != null) {
            ports.add(new Port(SettingKey.LISTEN_SQL.option(), sql));
        }
        return ports;
    }

    /**
     * Runs the preflight checks of this host, such as whether the node's ports are free, and returns their results.
     *
     * @throws AgentException if a check fails
     */
    public List<Finding> checkHost() throws IOException {
        NodeSettings node = node();
        // if an interrupted join has already started the node, that node occupies the ports
        boolean runs = DirectoryHolder.agent(folder).isPresent();
        List<Port> ports = runs ? List.of() : ports(node);
        List<Finding> findings = HostChecks.beforeStart(folder.root(), ports).run();
        List<Finding> rejected = findings.stream()
                .filter(finding -> finding.verdict() == Verdict.REJECT)
                .toList();
        if (!rejected.isEmpty()) {
            Finding first = rejected.get(0);
            throw new AgentException(
                    ErrorKind.PREFLIGHT,
                    "PREFLIGHT",
                    "This host failed a preflight check: " + first.name() + " " + first.value()
                            + (first.advice().isEmpty() ? "" : " (" + first.advice() + ")")
                            + (rejected.size() > 1 ? ", and " + (rejected.size() - 1) + " more" : "") + ".",
                    Advice.of("Show all checks: ", Step.of("sysinfo").in(folder.root())));
        }
        return findings;
    }

    /**
     * Creates the data directory with mode 0750 and writes the configuration file, which marks the directory as
     * initialized.
     */
    public void write() throws IOException {
        writeTo(folder);
    }

    public void writeTo(DataFolder target) throws IOException {
        DurableFile.createDataDirectory(target.root());
        FileModes.set(target.root(), "rwxr-x---");
        ConfigFiles.save(target.config(), settings, target.root());
    }
}
