package io.quorlite.internal.raft.membership;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * The peer addresses that an operator has changed while this member was stopped, and that the Raft log does not have
 * yet. Replaying the log or installing a snapshot restores the old addresses, so the {@link MemberRegistry} stores the
 * old addresses and overrides them with these changes (moves). Guarded by the registry's lock.
 *
 * <pre>
 * file "moves"  one line per member: member ID, old address, new address
 * </pre>
 */
final class AddressMoves {
    private record Move(PeerAddress from, PeerAddress to) {}

    private final Path file;
    private final Map<Long, Move> moves = new TreeMap<>();

    /** Reads {@code file}, which need not exist. */
    AddressMoves(Path file) throws IOException {
        this.file = file;
        if (Files.notExists(file)) {
            return;
        }
        try {
            for (String line : Files.readAllLines(file)) {
                String[] words = line.split(" ", 3);
                moves.put(
                        MemberIds.parse(words[0]), new Move(PeerAddress.parse(words[1]), PeerAddress.parse(words[2])));
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException | CharacterCodingException e) {
            throw new CorruptLogException("the changed addresses in " + file
                    + " are malformed. Delete the file, and repeat: " + Step.of("recover set-addresses"));
        }
    }

    boolean isEmpty() {
        return moves.isEmpty();
    }

    /**
     * Returns {@code member} with the peer address that an operator has set. Returns it unchanged if there is no such
     * change, or if its address is no longer the one that the operator replaced.
     */
    Member applied(Member member) {
        Move move = moves.get(member.id());
        return move == null || !move.from().equals(member.peerAddress())
                ? member
                : new Member(member.id(), member.name(), move.to(), member.learner(), member.clientUrls());
    }

    /**
     * Records that an operator has changed the peer address of {@code member} to {@code address}. {@code member} must
     * carry the old address, as stored in the Raft log.
     */
    void put(Member member, PeerAddress address) {
        moves.put(member.id(), new Move(member.peerAddress(), address));
    }

    boolean contains(long memberId) {
        return moves.containsKey(memberId);
    }

    void clear() {
        moves.clear();
    }

    /** Durably writes the file, or deletes it if there are no moves. */
    void save() throws IOException {
        if (moves.isEmpty()) {
            DurableFile.delete(file);
            return;
        }
        StringBuilder text = new StringBuilder();
        moves.forEach((id, move) -> text.append(MemberIds.text(id) + " " + move.from() + " " + move.to() + "\n"));
        DurableFile.replace(file, text.toString());
    }
}
