package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.datastore.internal.LogPosition;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.salvage.Salvage;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.cluster.pki.Revocations;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's other members, excluding those that were removed or whose certificates were revoked. The list is cached
 * in the file {@code peers}, so that a starting node knows them before its datastore is open.
 *
 * @param clusterId the cluster ID, as 16 hexadecimal digits
 */
public record Peers(String clusterId, List<Peer> others) {
    /** The result of reading a missing or corrupt file. */
    static final Peers UNKNOWN = new Peers("", List.of());

    private static final String FILE = DataFile.PEERS.fileName();

    public Peers {
        Objects.requireNonNull(clusterId);
        others = List.copyOf(others);
    }

    /**
     * Another member of the cluster.
     *
     * @param id the member ID, as 16 hexadecimal digits
     * @param peer the member's peer address
     * @param admin the member's admin API address; null if it has not registered one
     */
    public record Peer(
            String id, String name, String peer, @Nullable String admin) {
        public Peer { // the values may come from a corrupt file
            Objects.requireNonNull(name);
            var unusedId = Long.parseUnsignedLong(id, 16);
            var unusedPeer = PeerAddress.parse(peer);
            var unusedAdmin = admin == null ? null : PeerAddress.parse(admin);
        }
    }

    /**
     * Returns the peers among the store's {@code members}. If a member's record is missing, for example while the log
     * is replayed, uses the admin address in {@code cached}. If {@code members} does not include this member, as after
     * its removal or early in its join, the list may be outdated, so the cached peers of the same cluster are kept too.
     */
    static Peers of(MemberStore store, List<Member> members, Peers cached) {
        DatastoreStatus status = store.status();
        long self = status.replication().memberId();
        String clusterId = NodeRecord.hex(status.clusterId());
        Revocations revocations = new Revocations(store.system(), InstantSource.system());
        Map<String, Peer> others = new LinkedHashMap<>();
        if (clusterId.equals(cached.clusterId) && members.stream().noneMatch(member -> member.id() == self)) {
            cached.others.forEach(other -> others.put(other.id, other));
        }
        members.stream()
                .filter(member -> member.id() != self
                        && revocations.revokedSince(member.id()).isEmpty())
                .map(member -> peer(store, member, cached))
                .forEach(other -> others.merge(other.id, other, (kept, now) -> kept.admin == null ? now : kept));
        return new Peers(clusterId, List.copyOf(others.values()));
    }

    /** Returns the known admin addresses by name. A repeated name, as after a rejoin, also has the member ID. */
    public Map<String, PeerAddress> adminAddresses() {
        Map<String, PeerAddress> addresses = new LinkedHashMap<>();
        for (Peer other : others) {
            if (other.admin != null) {
                String name = addresses.containsKey(other.name) ? other.name + " (" + other.id + ")" : other.name;
                addresses.put(name, PeerAddress.parse(other.admin));
            }
        }
        return addresses;
    }

    private static Peer peer(MemberStore store, Member member, Peers cached) {
        String id = NodeRecord.hex(member.id());
        String peer = member.peerAddress().toString();
        Optional<NodeRecord> record =
                store.system().get(NodeRecord.recordName(member.id())).map(NodeRecord::decode);
        Optional<String> admin = record.isPresent()
                ? record.map(NodeRecord::admin)
                : cached.others.stream()
                        .filter(other -> other.id.equals(id) && other.peer.equals(peer))
                        .findAny()
                        .map(Peer::admin);
        return new Peer(id, member.name(), peer, admin.orElse(null));
    }

    /**
     * Reads the cached member list from the file {@code peers} in the data directory. Returns no peers if the file is
     * missing or corrupt; the running node then replaces it.
     */
    public static Peers read(DataFolder folder) throws IOException {
        Path file = folder.root().resolve(FILE);
        try {
            if (Files.exists(file)) {
                return Json.read(Files.readString(file), Peers.class);
            }
        } catch (CharacterCodingException | RuntimeException e) {
            Loggers.getLogger(Peers.class).warn("ignoring the corrupt file {}; check the disk", file);
        }
        return UNKNOWN;
    }

    /**
     * Returns the other members as cached in the file {@code peers}, for a node whose datastore cannot be opened.
     * Returns an empty list if the file is unreadable.
     */
    public static List<Member> lastKnown(DataFolder folder) {
        try {
            return read(folder).others.stream()
                    .map(other -> new Member(
                            Long.parseUnsignedLong(other.id, 16), other.name, PeerAddress.parse(other.peer), false))
                    .toList();
        } catch (IOException | RuntimeException e) {
            return List.of();
        }
    }

    /** Returns the other members, from whichever of a stopped node's files are readable. */
    public static List<Member> ofStoppedNode(DataFolder folder) {
        try {
            LogPosition own = new Salvage(folder.root()).position();
            if (own.lastIndex() > 0 || own.members().size() > 1) {
                return own.members().stream()
                        .filter(member -> member.id() != own.memberId())
                        .toList();
            }
        } catch (IOException e) {
            Loggers.getLogger(Peers.class).debug("cannot read the members", e);
        }
        return lastKnown(folder);
    }

    /** Returns whether a stopped node's files prove that it is the only member. Lost files prove nothing. */
    public static boolean isKnownAlone(DataFolder folder) {
        try {
            return ofStoppedNode(folder).isEmpty()
                    && (!read(folder).clusterId.isEmpty()
                            || new Salvage(folder.root()).position().lastIndex() > 0);
        } catch (IOException e) {
            return false;
        }
    }

    /** Changes the cached addresses of a stopped node's peers, by member ID. The admin ports stay the same. */
    public static void move(DataFolder folder, Map<Long, PeerAddress> addresses) throws IOException {
        Peers before = read(folder);
        List<Peer> moved = new ArrayList<>();
        for (Peer other : before.others) {
            PeerAddress peer = addresses.get(Long.parseUnsignedLong(other.id, 16));
            String admin = peer == null || other.admin == null
                    ? other.admin
                    : new PeerAddress(
                                    peer.host(), PeerAddress.parse(other.admin).port())
                            .toString();
            moved.add(new Peer(other.id, other.name, peer == null ? other.peer : peer.toString(), admin));
        }
        if (!moved.isEmpty()) {
            new Peers(before.clusterId, moved).write(folder);
        }
    }

    void write(DataFolder folder) throws IOException {
        DurableFile.replace(folder.root().resolve(FILE), Json.write(this) + "\n");
    }

    static void delete(DataFolder folder) throws IOException {
        DurableFile.delete(folder.root().resolve(FILE));
    }

    /** Returns whether anything accepts a TCP connection at the address within the timeout. */
    public static boolean acceptsConnections(PeerAddress address, int timeoutMillis) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), timeoutMillis);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
