package io.quorlite.replication;

import java.util.List;
import java.util.Locale;

/**
 * A member of the Raft group.
 *
 * @param id a stable id, random or derived from the name; never 0
 * @param peerAddress the address at which other members reach it
 * @param learner whether it is a non-voting member
 * @param clientUrls the client URLs that it advertises; empty if it has not announced any
 */
public record Member(long id, String name, PeerAddress peerAddress, boolean learner, List<String> clientUrls) {
    public Member {
        clientUrls = List.copyOf(clientUrls);
    }

    public Member(long id, String name, PeerAddress peerAddress, boolean learner) {
        this(id, name, peerAddress, learner, List.of());
    }

    /** Formats a member id in the standard display form: 16 hex digits. */
    static String hex(long id) {
        return String.format(Locale.ROOT, "%016x", id);
    }

    /** Returns a short description for logs. */
    @Override
    public String toString() {
        return name + "=" + peerAddress + (learner ? " (learner)" : "");
    }
}
