package io.quorlite.internal.storage.directory;

import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The member and cluster that a data directory belongs to. Determined at the first start, stored, and never recomputed.
 * The file is text, and ends with a CRC-32C of all preceding lines:
 *
 * <pre>
 * cluster-id 8f1c…                     16 hexadecimal digits
 * cluster-token quorlite-cluster
 * member-id 03d2…
 * name n1
 * member 03d2… n1 10.0.0.1:2380 voter  one line for each initial member
 * address 10.0.0.1:2380                the advertised peer address, if it was configured separately
 * survivor pending                     while the conversion to a single-node cluster is incomplete
 * crc32c 5a0b11fe
 * </pre>
 *
 * @param initialMembers the members that founded the cluster, sorted by name; later changes are in the Raft log. Empty
 *     for a member that joined a running cluster
 * @param address the advertised peer address, which overrides the one in {@code initialMembers}; null if there is no
 *     override
 * @param survivorPending whether {@link SingleNodeRecovery} still has to convert the database and log
 */
public record MemberIdentity(
        long clusterId,
        String clusterToken,
        long memberId,
        String name,
        List<Member> initialMembers,
        @Nullable PeerAddress address,
        boolean survivorPending) {
    private static final String CHECKSUM = "crc32c ";
    private static final String SURVIVOR_PENDING = "survivor pending";
    private static final String ADDRESS = "address ";

    public MemberIdentity {
        initialMembers = List.copyOf(initialMembers);
    }

    /** Creates the identity that {@code settings} would give a member at its first start. */
    public static MemberIdentity of(MemberSettings settings) {
        requireText("name", settings.name());
        requireText("cluster token", settings.clusterToken());
        if (settings.peers().isEmpty()) {
            MemberSettings.Invitation invitation = settings.invitation();
            return invitation == null ? ofSingleNode(settings) : ofJoiningMember(settings, invitation);
        }
        List<Member> configured = settings.peers();
        configured.forEach(member -> requireText("name", member.name()));
        List<Member> members = StaticCluster.identify(settings.clusterToken(), configured);
        Member self = members.stream()
                .filter(member -> member.name().equals(settings.name()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the member name '" + settings.name() + "' is not among the configured members "
                                + members.stream().map(Member::name).toList()));
        long clusterId = StaticCluster.clusterId(settings.clusterToken(), members);
        return new MemberIdentity(
                clusterId, settings.clusterToken(), self.id(), self.name(), members, settings.advertised(), false);
    }

    /**
     * Creates the identity of a single-node cluster. The IDs are random: no peer has to derive them, and two such
     * clusters must not be confused.
     */
    private static MemberIdentity ofSingleNode(MemberSettings settings) {
        SecureRandom random = new SecureRandom();
        Member self = new Member(randomId(random), settings.name(), settings.listen(), false);
        return new MemberIdentity(
                randomId(random),
                settings.clusterToken(),
                self.id(),
                self.name(),
                List.of(self),
                settings.advertised(),
                false);
    }

    private static MemberIdentity ofJoiningMember(MemberSettings settings, MemberSettings.Invitation invitation) {
        return new MemberIdentity(
                invitation.clusterId(),
                settings.clusterToken(),
                invitation.memberId(),
                settings.name(),
                List.of(),
                settings.advertised(),
                false);
    }

    private static long randomId(SecureRandom random) {
        return Math.max(1, random.nextLong() >>> 1); // positive, because some clients store IDs as signed integers
    }

    private static void requireText(String what, String value) {
        if (value.isBlank() || value.chars().anyMatch(c -> c < ' ')) {
            throw new IllegalArgumentException(
                    "the " + what + " must not be blank or contain control characters: '" + value + "'");
        }
    }

    /** Returns this member with its most recently configured peer address. */
    public Member self() {
        PeerAddress advertised = address;
        if (advertised == null) {
            advertised = initialMembers.stream()
                    .filter(member -> member.id() == memberId)
                    .map(Member::peerAddress)
                    .findFirst()
                    .orElseThrow(
                            () -> new IllegalArgumentException(
                                    "a joining member needs an advertised peer address at which the other members can reach it"));
        }
        return new Member(memberId, name, advertised, false);
    }

    /**
     * Returns whether this member needs peer networking: it founded the cluster with other members, joined one, or has
     * an advertised address.
     */
    public boolean networked() {
        return address != null || initialMembers.size() != 1;
    }

    MemberIdentity withName(String newName) {
        requireText("name", newName);
        return new MemberIdentity(clusterId, clusterToken, memberId, newName, initialMembers, address, survivorPending);
    }

    MemberIdentity withAddress(PeerAddress advertised) {
        return new MemberIdentity(clusterId, clusterToken, memberId, name, initialMembers, advertised, survivorPending);
    }

    /**
     * Returns this identity with new peer addresses, by member ID. All IDs stay, although they were derived from
     * addresses.
     */
    MemberIdentity withAddresses(Map<Long, PeerAddress> addresses) {
        List<Member> moved = initialMembers.stream()
                .map(member -> new Member(
                        member.id(),
                        member.name(),
                        addresses.getOrDefault(member.id(), member.peerAddress()),
                        member.learner()))
                .toList();
        PeerAddress own = address == null ? null : addresses.getOrDefault(memberId, address);
        return new MemberIdentity(clusterId, clusterToken, memberId, name, moved, own, survivorPending);
    }

    /**
     * Returns this member's identity as the only member of the new cluster {@code newClusterId}. The identity has
     * {@code survivorPending} set, which marks that the Raft log and database must still be converted from the old
     * cluster.
     */
    MemberIdentity ofSurvivor(long newClusterId) {
        Member self = self();
        return new MemberIdentity(
                newClusterId,
                clusterToken,
                memberId,
                name,
                List.of(self),
                networked() ? self.peerAddress() : null,
                true);
    }

    /**
     * Returns this identity with {@code survivorPending} (the mark of an unfinished conversion) cleared. Used after the
     * Raft log and database have been converted to the new single-node cluster.
     */
    MemberIdentity survivorDone() {
        return new MemberIdentity(clusterId, clusterToken, memberId, name, initialMembers, address, false);
    }

    byte[] encode() {
        StringBuilder text = new StringBuilder();
        text.append("cluster-id ").append(hex(clusterId)).append('\n');
        text.append("cluster-token ").append(clusterToken).append('\n');
        text.append("member-id ").append(hex(memberId)).append('\n');
        text.append("name ").append(name).append('\n');
        for (Member member : initialMembers) {
            text.append("member ").append(hex(member.id())).append(' ').append(member.name());
            text.append(' ').append(member.peerAddress());
            text.append(member.learner() ? " learner\n" : " voter\n");
        }
        if (address != null) {
            text.append(ADDRESS).append(address).append('\n');
        }
        if (survivorPending) {
            text.append(SURVIVOR_PENDING).append('\n');
        }
        String checksum = checksum(text.toString());
        text.append(CHECKSUM).append(checksum).append('\n');
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Parses an identity file.
     *
     * @throws IOException if {@code file} is corrupt or has an unknown format
     */
    public static MemberIdentity decode(byte[] file) throws IOException {
        String text = new String(file, StandardCharsets.UTF_8);
        if (!isIntact(file)) {
            throw new IOException("the identity file is corrupt: its checksum does not match");
        }
        return parse(text.substring(0, text.lastIndexOf(CHECKSUM)).lines().toList());
    }

    static boolean isIntact(byte[] file) {
        String text = new String(file, StandardCharsets.UTF_8);
        int end = text.lastIndexOf(CHECKSUM);
        return end >= 0 && text.substring(end).equals(CHECKSUM + checksum(text.substring(0, end)) + "\n");
    }

    private static MemberIdentity parse(List<String> lines) throws IOException {
        try {
            List<Member> members = new ArrayList<>();
            PeerAddress address = null;
            boolean survivorPending = false;
            for (String line : lines.subList(4, lines.size())) {
                if (line.startsWith(ADDRESS)) {
                    address = PeerAddress.parse(field(line, ADDRESS));
                } else if (line.equals(SURVIVOR_PENDING)) {
                    survivorPending = true;
                } else {
                    members.add(member(line.split(" ", -1)));
                }
            }
            return new MemberIdentity(
                    id(field(lines.get(0), "cluster-id ")),
                    field(lines.get(1), "cluster-token "),
                    id(field(lines.get(2), "member-id ")),
                    field(lines.get(3), "name "),
                    members,
                    address,
                    survivorPending);
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException("the identity file has a format that this version does not support", e);
        }
    }

    private static Member member(String[] words) {
        if (words.length < 5 || !words[0].equals("member")) {
            throw new IllegalArgumentException("malformed member line in the identity file");
        }
        int address = words.length - 2;
        String name = String.join(" ", List.of(words).subList(2, address));
        return new Member(id(words[1]), name, PeerAddress.parse(words[address]), words[address + 1].equals("learner"));
    }

    private static String field(String line, String label) {
        if (!line.startsWith(label)) {
            throw new IllegalArgumentException("expected " + label);
        }
        return line.substring(label.length());
    }

    /** Formats an ID as 16 hexadecimal digits, for messages and file names. */
    public static String hex(long id) {
        return String.format("%016x", id);
    }

    private static long id(String hex) {
        return Long.parseUnsignedLong(hex, 16);
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return String.format("%08x", crc.getValue());
    }
}
