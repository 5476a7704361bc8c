package io.quorlite.node.internal.cluster.replicas;

import io.quorlite.node.internal.host.config.TextFile;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The declared members of a cluster. They are named like the pods of a StatefulSet, and their peer addresses differ
 * only in that name. Thread-safe.
 */
public final class Replicas {
    public static final int MAX = 7;

    public static final Pattern POD_NAME = Pattern.compile("(.+-)(0|[1-9]\\d{0,5})");

    private final String declaration;
    private final String name;
    private final String prefix;
    private final int ordinal;
    private final PeerAddress address;

    /**
     * @param declaration the number of members, or a file with that number
     * @param name this member's name, as matched by {@link #POD_NAME}
     */
    public Replicas(String declaration, MatchResult name, PeerAddress address) {
        this.declaration = declaration;
        this.name = name.group();
        this.prefix = name.group(1);
        this.ordinal = Integer.parseInt(name.group(2));
        this.address = address;
    }

    /**
     * Returns the declared number of members. If the declaration names a file, each call reads that file again.
     *
     * @throws IOException if the file is unreadable, or the number is invalid
     */
    public int count() throws IOException {
        String text = declaration;
        if (!text.matches("-?\\d+")) {
            try {
                text = TextFile.read(Path.of(declaration)).strip();
            } catch (AgentException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        if (!text.matches("[1-" + MAX + "]")) {
            throw new IOException("give a number of replicas from 1 to " + MAX + ", or a file with that number");
        }
        return Integer.parseInt(text);
    }

    /** Returns this member's StatefulSet ordinal, which is 0 for the first member. */
    public int ordinal() {
        return ordinal;
    }

    public String name(int member) {
        return prefix + member;
    }

    public PeerAddress address(int member) {
        return new PeerAddress(name(member) + address.host().substring(name.length()), address.port());
    }

    /** Returns the ordinals from 0 to {@code count - 1}, without this member's. */
    List<Integer> others(int count) {
        return IntStream.range(0, count)
                .filter(member -> member != ordinal)
                .boxed()
                .toList();
    }

    /**
     * Returns whether this member is missing from every peer's member list that a quorum of its cluster has confirmed.
     * Blocks.
     */
    public boolean isDropped(long clusterId, long memberId, ReplicaPeers client)
            throws IOException, InterruptedException {
        List<ClusterListing> listings = confirmedListings(clusterId, client);
        return !listings.isEmpty()
                && listings.stream()
                        .allMatch(listing -> listing.member(memberId).isEmpty());
    }

    /** Returns the peers' member lists that a quorum of the cluster has confirmed. Blocks. */
    public List<ClusterListing> confirmedListings(long clusterId, ReplicaPeers client)
            throws IOException, InterruptedException {
        return client.listings(others(count()).stream().map(this::address).toList()).stream()
                .filter(listing -> listing.current() && listing.clusterId() == clusterId)
                .toList();
    }
}
