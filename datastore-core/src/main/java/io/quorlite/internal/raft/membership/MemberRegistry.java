package io.quorlite.internal.raft.membership;

import io.quorlite.internal.raft.state.Crc;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The names, addresses and {@link MembershipState} of members; SOFAJRaft's configuration holds only their IDs. The
 * registry is stored in a file, replicated through log entries private to this package, and sent with each snapshot.
 * Thread-safe.
 *
 * <pre>
 * list            version = 2 (4) | count (4)
 *                 | per member: id (8) name (UTF) host (UTF) port (4) URL count (4) URLs (UTF) standing (1)
 *                 version 1 has no standing
 * file "members"  list | CRC-32C of the list (4)
 * log entry       FE 'M' 'B' 'R' | list
 * </pre>
 */
public final class MemberRegistry {
    private static final byte[] ENTRY_MAGIC = {(byte) 0xFE, 'M', 'B', 'R'};
    private static final int VERSION = 2;
    private static final int VERSION_WITHOUT_STATE = 1;
    private static final int CRC_BYTES = 4;
    private static final int LIST_MAX = 10_000;
    private static final int REMOVED_ANNOUNCED_MAX = 1_000;
    private static final PeerAddress UNKNOWN_ADDRESS = new PeerAddress("unknown", 0);

    /** One member's name, addresses and lifecycle state in the registry. */
    private record Known(Member member, MembershipState state) {
        boolean changesOnlyState() {
            return state != MembershipState.KNOWN
                    && !hasAddress(member)
                    && member.clientUrls().isEmpty();
        }
    }

    private final Path file;
    private final AddressBook book;
    private final AddressMoves moves;
    private final TreeMap<Long, Known> known = new TreeMap<>();
    /**
     * The members' names and client URLs as received through the Raft log or a snapshot, by ID. Excludes data that
     * comes only from the local configuration.
     */
    private final TreeMap<Long, Member> announced = new TreeMap<>();
    /**
     * The IDs of members that a peer reported as removed when it connected. The log entry of the removal may arrive
     * much later.
     */
    private final Set<Long> reportedRemoved = new HashSet<>();

    private boolean hasUnsavedMove;
    private boolean closed;

    private MemberRegistry(Path file, AddressBook book) throws IOException {
        this.moves = new AddressMoves(file.resolveSibling("moves"));
        this.file = file;
        this.book = book;
    }

    /**
     * Reads the registry file. Its entries override the {@code configured} initial members. {@code self} overrides
     * both, but a changed peer address counts as a move until the Raft log has it.
     */
    public static MemberRegistry open(Path file, AddressBook book, Member self, Collection<Member> configured)
            throws IOException {
        MemberRegistry registry = new MemberRegistry(file, book);
        registry.put(configured.stream()
                .map(member -> new Known(withoutRole(member), MembershipState.KNOWN))
                .toList());
        if (Files.exists(file)) {
            byte[] bytes = Files.readAllBytes(file);
            int length = bytes.length - CRC_BYTES;
            if (length < 0 || intAt(bytes, length) != Crc.of(bytes, 0, length)) {
                throw new CorruptLogException(
                        "the member list in " + file + " is corrupt: its checksum does not match");
            }
            registry.put(decode(Arrays.copyOf(bytes, length)));
        }
        registry.putSelf(self);
        return registry;
    }

    /** Treats a changed advertised address like one from {@link #move}, so that the peers have to confirm it. */
    private synchronized void putSelf(Member self) {
        Known stored = known.get(self.id());
        if (stored == null || !hasAddress(stored.member())) {
            put(List.of(new Known(withoutRole(self), MembershipState.KNOWN)));
            return;
        }
        if (hasAddress(self) && !moves.applied(stored.member()).peerAddress().equals(self.peerAddress())) {
            moves.put(stored.member(), self.peerAddress());
            hasUnsavedMove = true;
        }
        put(List.of(new Known(withoutAddress(self), MembershipState.KNOWN)));
    }

    /** Returns {@code member} as an update of its name and client URLs that leaves its peer address unchanged. */
    public static Member withoutAddress(Member member) {
        return new Member(member.id(), member.name(), UNKNOWN_ADDRESS, false, member.clientUrls());
    }

    public static boolean isEntry(byte[] data) {
        return data.length >= ENTRY_MAGIC.length
                && Arrays.equals(data, 0, ENTRY_MAGIC.length, ENTRY_MAGIC, 0, ENTRY_MAGIC.length);
    }

    /**
     * Creates a log entry that lists all known members plus {@code joiningMember}. The joining member learns the other
     * members' addresses from this entry.
     */
    public synchronized byte[] entryWith(Member joiningMember) {
        TreeMap<Long, Known> all = new TreeMap<>(known);
        all.replaceAll((id, each) -> new Known(moves.applied(each.member()), each.state()));
        all.put(joiningMember.id(), new Known(withoutRole(joiningMember), state(joiningMember.id())));
        return entry(all.values());
    }

    /**
     * Creates a log entry that updates the name and addresses of {@code member} only, so that it cannot overwrite newer
     * data of other members.
     */
    public static byte[] entryOf(Member member) {
        return entry(List.of(new Known(withoutRole(member), MembershipState.KNOWN)));
    }

    /**
     * Creates a log entry that changes a member's lifecycle state. The entry omits the member's address, so that it
     * cannot undo a move.
     */
    public synchronized byte[] entryOf(long id, MembershipState state) {
        Member found = member(id, false);
        return entry(List.of(new Known(new Member(id, found.name(), UNKNOWN_ADDRESS, false), state)));
    }

    /** Creates a log entry that marks all members except {@code self} as removed, for forcing a single-node cluster. */
    public synchronized byte[] entryOfSurvivor(Member self) {
        List<Known> all = new ArrayList<>();
        all.add(new Known(withoutRole(self), MembershipState.KNOWN));
        for (Known each : known.values()) {
            if (each.member().id() != self.id()) {
                all.add(new Known(each.member(), MembershipState.REMOVED));
            }
        }
        return entry(all);
    }

    /**
     * Encodes the message that {@code member} sends on a new peer connection: its own address, and the list of removed
     * members. The list keeps a peer that is replaying old configurations from connecting to removed members.
     */
    public synchronized byte[] announcement(Member member) {
        List<Known> list = new ArrayList<>();
        list.add(new Known(withoutRole(member), MembershipState.KNOWN));
        former().stream()
                .limit(REMOVED_ANNOUNCED_MAX)
                .map(each ->
                        new Known(new Member(each.id(), each.name(), UNKNOWN_ADDRESS, false), MembershipState.REMOVED))
                .forEach(list::add);
        return encode(list);
    }

    /**
     * Handles the message that a peer sends on a new connection, with its address and the members that it knows to be
     * removed. This is how a leader learns the new address of a member that it cannot reach. The message affects only
     * connections; the stored registry changes only through the Raft log.
     */
    public synchronized void announced(long id, byte[] announcement) throws IOException {
        for (Known each : decode(announcement)) {
            long announcedId = each.member().id();
            if (each.state() == MembershipState.REMOVED) {
                reportedRemoved.add(announcedId);
                book.remove(announcedId);
            } else if (announcedId == id && known.containsKey(id) && !isGone(id) && hasAddress(each.member())) {
                book.put(id, each.member().peerAddress());
            }
        }
    }

    /**
     * Returns whether the member was removed from the cluster, so that no connection to it is needed. A removal counts
     * if it is known from the Raft log or was reported by a peer.
     */
    public synchronized boolean isGone(long id) {
        return removed(id) || reportedRemoved.contains(id);
    }

    /** Makes a joining member's address known to the peer transport, before the Raft log mentions that member. */
    public void addJoiningMember(Member joiningMember) {
        book.put(joiningMember.id(), joiningMember.peerAddress());
    }

    /** Returns whether the Raft log has {@code member}'s name and client URLs. */
    public synchronized boolean isAnnounced(Member member) {
        return withoutAddress(member).equals(announced.get(member.id()));
    }

    private static byte[] entry(Collection<Known> members) {
        byte[] list = encode(members);
        byte[] entry = Arrays.copyOf(ENTRY_MAGIC, ENTRY_MAGIC.length + list.length);
        System.arraycopy(list, 0, entry, ENTRY_MAGIC.length, list.length);
        return entry;
    }

    public void applyEntry(byte[] entry) throws IOException {
        merge(Arrays.copyOfRange(entry, ENTRY_MAGIC.length, entry.length));
    }

    /** Merges an encoded member list into the registry and stores the result durably. */
    public synchronized void merge(byte[] list) throws IOException {
        List<Known> received = decode(list);
        for (Known each : received) {
            if (!each.changesOnlyState()) {
                announced.put(each.member().id(), withoutAddress(each.member()));
            }
        }
        // Even an unchanged registry is stored once, as evidence that a single node has no other members.
        if (put(received) || Files.notExists(file)) {
            save();
        }
    }

    /**
     * Stops all further writes to the registry file, because another process may own the data directory from now on.
     */
    public synchronized void close() {
        closed = true;
    }

    private void save() throws IOException {
        if (closed) {
            return;
        }
        if (hasUnsavedMove) { // replay may put an older address into the registry file
            moves.save();
            hasUnsavedMove = false;
        }
        byte[] all = encode(known.values());
        byte[] bytes = Arrays.copyOf(all, all.length + CRC_BYTES);
        int crc = Crc.of(all, 0, all.length);
        for (int i = 0; i < CRC_BYTES; i++) {
            bytes[all.length + i] = (byte) (crc >>> (8 * (CRC_BYTES - 1 - i)));
        }
        DurableFile.replace(file, bytes);
    }

    public synchronized byte[] encoded() {
        return encode(known.values());
    }

    /** Returns the member with this ID and the given role. An unknown member has its hexadecimal ID as its name. */
    public synchronized Member member(long id, boolean learner) {
        Member found = find(id);
        return found == null
                ? unknown(id, learner)
                : new Member(id, found.name(), found.peerAddress(), learner, found.clientUrls());
    }

    /** Returns a placeholder for a member whose name and address are not known. */
    public static Member unknown(long id, boolean learner) {
        return new Member(id, Long.toHexString(id), UNKNOWN_ADDRESS, learner);
    }

    /** Returns the IDs of all members that were not removed. */
    public synchronized List<Long> remaining() {
        return known.keySet().stream().filter(id -> !removed(id)).toList();
    }

    public synchronized @Nullable Member find(long id) {
        Known found = known.get(id);
        return found == null ? null : moves.applied(found.member());
    }

    /** Durably records new peer addresses, by member ID, while this member is stopped; see {@link AddressMoves}. */
    public synchronized void move(Map<Long, PeerAddress> addresses) throws IOException {
        known.forEach((id, each) -> {
            PeerAddress address = addresses.get(id);
            if (address != null) {
                moves.put(each.member(), address);
            }
        });
        save(); // store the old addresses first; the registry file may not exist yet
        moves.save();
    }

    /**
     * Returns whether the member has this address in the cluster's state, and not only by an operator's local change.
     */
    synchronized boolean isLogged(long id, PeerAddress address) {
        Member member = find(id);
        return member != null && member.peerAddress().equals(address) && !moves.contains(id);
    }

    synchronized boolean hasMoves() {
        return !moves.isEmpty();
    }

    /**
     * Returns a log entry with the peer addresses that an operator changed while this member was stopped, and that the
     * Raft log still lacks. If there are none, clears the stored address changes and returns null. This member must
     * have applied all committed entries, because older entries have older addresses.
     */
    synchronized byte @Nullable [] entryOfMoves() throws IOException {
        List<Known> moved = known.values().stream()
                .map(Known::member)
                .filter(member ->
                        !removed(member.id()) && !moves.applied(member).equals(member))
                .map(member -> new Known(moves.applied(member), MembershipState.KNOWN))
                .toList();
        if (moved.isEmpty() && !closed) {
            hasUnsavedMove = false;
            moves.clear();
            moves.save();
        }
        return moved.isEmpty() ? null : entry(moved);
    }

    /**
     * Returns the lifecycle state of a member ID. Returns the initial state, {@code KNOWN}, for an ID that is not in
     * the registry.
     */
    public synchronized MembershipState state(long id) {
        Known found = known.get(id);
        return found == null ? MembershipState.KNOWN : found.state();
    }

    public boolean removed(long id) {
        return state(id) == MembershipState.REMOVED;
    }

    /** Returns the IDs of the members in the given state. */
    synchronized List<Long> with(MembershipState state) {
        return known.values().stream()
                .filter(each -> each.state() == state)
                .map(each -> each.member().id())
                .toList();
    }

    /** Returns the removed members, with their last names and addresses. */
    public synchronized List<Member> former() {
        return known.values().stream()
                .filter(each -> each.state() == MembershipState.REMOVED)
                .map(Known::member)
                .toList();
    }

    private synchronized boolean put(Collection<Known> received) {
        boolean changed = false;
        for (Known each : received) {
            long id = each.member().id();
            Known before = known.get(id);
            Known now = before == null ? each : merged(before, each);
            changed |= !now.equals(before);
            known.put(id, now);
            if (isGone(id)) {
                book.remove(id);
            } else if (hasAddress(now.member())) {
                book.put(id, moves.applied(now.member()).peerAddress());
            }
        }
        return changed;
    }

    private static Known merged(Known before, Known received) {
        Member known = before.member();
        Member update = received.member();
        boolean hasUrls = !update.clientUrls().isEmpty();
        // If the update omits the peer address or the client URLs, keep the known value.
        Member now = new Member(
                known.id(),
                received.changesOnlyState() ? known.name() : update.name(),
                hasAddress(update) ? update.peerAddress() : known.peerAddress(),
                false,
                hasUrls ? update.clientUrls() : known.clientUrls());
        return new Known(now, before.state().max(received.state()));
    }

    private static boolean hasAddress(Member member) {
        return !member.peerAddress().equals(UNKNOWN_ADDRESS);
    }

    private static Member withoutRole(Member member) {
        return new Member(member.id(), member.name(), member.peerAddress(), false, member.clientUrls());
    }

    private static byte[] encode(Collection<Known> members) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(VERSION);
            out.writeInt(members.size());
            for (Known each : members) {
                Member member = each.member();
                out.writeLong(member.id());
                out.writeUTF(member.name());
                out.writeUTF(member.peerAddress().host());
                out.writeInt(member.peerAddress().port());
                out.writeInt(member.clientUrls().size());
                for (String url : member.clientUrls()) {
                    out.writeUTF(url);
                }
                out.writeByte(each.state().ordinal());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static List<Known> decode(byte[] list) throws IOException {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(list))) {
            int version = in.readInt();
            if (version != VERSION && version != VERSION_WITHOUT_STATE) {
                throw new CorruptLogException("the member list has the unsupported format version " + version
                        + "; this release supports versions up to " + VERSION);
            }
            int count = count(in);
            List<Known> members = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                Member member = new Member(
                        in.readLong(), in.readUTF(), new PeerAddress(in.readUTF(), in.readInt()), false, readUrls(in));
                members.add(new Known(
                        member, version == VERSION ? MembershipState.of(in.readByte()) : MembershipState.KNOWN));
            }
            return members;
        } catch (IllegalArgumentException e) {
            throw new CorruptLogException("the member list is malformed: " + e.getMessage());
        }
    }

    private static List<String> readUrls(DataInputStream in) throws IOException {
        int count = count(in);
        List<String> urls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            urls.add(in.readUTF());
        }
        return urls;
    }

    private static int count(DataInputStream in) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > LIST_MAX) {
            throw new CorruptLogException("the member list has an invalid number of members or addresses: " + count);
        }
        return count;
    }

    private static int intAt(byte[] bytes, int offset) {
        int value = 0;
        for (int i = 0; i < CRC_BYTES; i++) {
            value = value << 8 | bytes[offset + i] & 0xFF;
        }
        return value;
    }
}
