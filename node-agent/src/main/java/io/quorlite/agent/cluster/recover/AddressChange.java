package io.quorlite.agent.cluster.recover;

import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.host.config.Addresses;
import io.quorlite.node.internal.host.config.ConfigFiles;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.FileOwnership;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.setup.NodeSetup;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.progress.ProgressListener;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Gives the members of a stopped node's cluster new peer addresses, in that node's data and settings. */
public final class AddressChange {
    private static final List<SettingKey> LISTENERS = List.of(
            SettingKey.LISTEN_CLIENT, SettingKey.LISTEN_ADMIN, SettingKey.LISTEN_METRICS, SettingKey.LISTEN_SQL);

    private AddressChange() {}

    /**
     * Applies the new addresses, and returns every member's peer address by name.
     *
     * @param assignments texts of the form {@code NAME=HOST[:PORT]}
     * @throws AgentException if the node is running or an assignment is invalid; nothing is changed then
     */
    public static Map<String, String> apply(DataFolder folder, List<String> assignments, ProgressListener progress)
            throws IOException {
        StoppedReplica.requireStopped(folder.root());
        Map<String, String> changed = new TreeMap<>();
        try (StoppedDirectory directory = StoppedDirectory.open(folder.root())) {
            List<Member> members = directory.position().members();
            Map<Long, PeerAddress> addresses = addresses(assignments, members);
            Member self = directory.identity().self();
            PeerAddress own = addresses.get(self.id());
            if (own != null) {
                // call moveSelf first: it recognizes the node's own listen addresses by the old host, which
                // directory.move replaces
                moveSelf(folder, self.peerAddress(), own);
            }
            directory.move(addresses);
            Peers.move(folder, addresses);
            for (Member member : members) {
                PeerAddress address = addresses.getOrDefault(member.id(), member.peerAddress());
                changed.put(member.name(), address.toString());
                progress.done(
                        member.name(),
                        address
                                + (address.equals(member.peerAddress())
                                        ? " (unchanged)"
                                        : " (was " + member.peerAddress() + ")"));
            }
        }
        // This must follow the close, because opening the lock file would release its lock.
        FileOwnership.returnToOwner(folder);
        return changed;
    }

    /** Parses the assignments, and returns the new addresses by member ID. */
    private static Map<Long, PeerAddress> addresses(List<String> assignments, List<Member> members) throws IOException {
        Map<Long, PeerAddress> addresses = new HashMap<>();
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            Member member = members.stream()
                    .filter(each -> parts.length == 2 && each.name().equals(parts[0].strip()))
                    .findFirst()
                    .orElseThrow(() -> usage("'" + assignment + "' is not NAME=HOST[:PORT] with the name of a member: "
                            + members.stream().map(Member::name).sorted().collect(Collectors.joining(", "))));
            if (addresses.put(member.id(), address(member, parts[1].strip())) != null) {
                throw usage(member.name() + " is given twice");
            }
        }
        Set<PeerAddress> taken = new HashSet<>();
        for (Member member : members) {
            PeerAddress address = addresses.getOrDefault(member.id(), member.peerAddress());
            if (!taken.add(address)) {
                throw usage("two members would have the address " + address);
            }
        }
        return addresses;
    }

    /** Parses a host, or a host and port. A URL as in etcd's {@code --initial-cluster} is accepted too. */
    private static PeerAddress address(Member member, String text) throws IOException {
        String bare = text.replaceFirst("^https?://", "");
        boolean hasPort = bare.matches("(\\[.*]|[^:]*):[^:]*");
        PeerAddress address = hasPort
                ? Addresses.parse(member.name(), bare)
                : Addresses.parse(
                        member.name(),
                        (bare.contains(":") && !bare.startsWith("[") ? "[" + bare + "]" : bare) + ":"
                                + member.peerAddress().port());
        NodeSetup.requireAdvertisable(member.name(), address.host());
        if (address.port() == 0) {
            throw usage("the port of " + member.name() + " must not be 0");
        }
        return address;
    }

    private static AgentException usage(String problem) {
        return new AgentException(ErrorKind.USAGE, "Nothing was changed: " + problem + ".");
    }

    /** Changes the settings and the self-signed certificates that name this node's own address. */
    private static void moveSelf(DataFolder folder, PeerAddress from, PeerAddress to) throws IOException {
        for (String side : List.of("client", "peer")) {
            // delete the self-signed certificate of --auto-tls or --peer-auto-tls; the next start creates one for the
            // new listen URLs
            DurableFile.delete(folder.selfSigned(side).resolve("cert.pem"));
        }
        Configuration config = Configuration.load(Map.of(), Map.of(), folder.config());
        if (!config.isSecured()) {
            return; // this node gets its addresses from command-line flags instead
        }
        String listenHost = NodeSetup.listenHost(to.host());
        Function<PeerAddress, String> moved = listen -> listen.host().equals(from.host()) ? listenHost : listen.host();
        Map<SettingKey, String> settings = new EnumMap<>(SettingKey.class);
        settings.put(SettingKey.ADVERTISE_HOST, to.host());
        for (SettingKey key : LISTENERS) {
            List<String> texts = key == SettingKey.LISTEN_CLIENT ? config.texts(key) : List.of(config.text(key));
            if (!String.join("", texts).isBlank()) {
                settings.put(
                        key,
                        texts.stream()
                                .map(text -> listen(key, text))
                                .map(listen -> new PeerAddress(moved.apply(listen), listen.port()).toString())
                                .collect(Collectors.joining(",")));
            }
        }
        PeerAddress peer = listen(SettingKey.LISTEN_PEER, config.text(SettingKey.LISTEN_PEER, from::toString));
        settings.put(SettingKey.LISTEN_PEER, new PeerAddress(moved.apply(peer), to.port()).toString());
        ConfigFiles.set(folder.config(), settings);
    }

    private static PeerAddress listen(SettingKey key, String text) {
        return Addresses.parse(key.path(), text.replaceFirst("^https://", ""));
    }
}
