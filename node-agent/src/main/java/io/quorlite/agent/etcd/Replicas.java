package io.quorlite.agent.etcd;

import static io.quorlite.agent.etcd.flags.EtcdFlag.FORCE_NEW_CLUSTER;
import static io.quorlite.agent.etcd.flags.EtcdFlag.INITIAL_ADVERTISE_PEER_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.NAME;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_TRUSTED_CA_FILE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.QUORLITE_REPLICAS;

import io.quorlite.agent.etcd.flags.EtcdUrl;
import io.quorlite.agent.etcd.flags.FlagValues;
import io.quorlite.agent.etcd.peer.PeerClient;
import io.quorlite.node.internal.host.config.TextFile;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The members that {@code --quorlite-replicas} declares. They are named like the pods of a StatefulSet, and their peer
 * addresses differ only in that name. Thread-safe.
 */
final class Replicas {
    static final int MAX = 7;

    private static final Pattern POD_NAME = Pattern.compile("(.+-)(0|[1-9]\\d{0,5})");

    private final String declaration;
    private final String name;
    private final String prefix;
    private final int ordinal;
    private final PeerAddress address;

    private Replicas(String declaration, MatchResult name, PeerAddress address) {
        this.declaration = declaration;
        this.name = name.group();
        this.prefix = name.group(1);
        this.ordinal = Integer.parseInt(name.group(2));
        this.address = address;
    }

    /**
     * Returns the declared members, or empty if the flag is not set.
     *
     * @throws AgentException if the other flags are incompatible with {@code --quorlite-replicas}
     */
    static Optional<Replicas> of(FlagValues flags) {
        if (!flags.isSet(QUORLITE_REPLICAS)) {
            return Optional.empty();
        }
        Matcher name = POD_NAME.matcher(flags.text(NAME));
        List<EtcdUrl> urls = flags.urls(INITIAL_ADVERTISE_PEER_URLS);
        if (!name.matches()) {
            throw flags.invalid(NAME, QUORLITE_REPLICAS + " needs the name of a StatefulSet's pod, such as etcd-0");
        }
        if (urls.size() != 1
                || urls.get(0).isUnix()
                || !(urls.get(0).address().host() + ".").startsWith(name.group() + ".")) {
            throw flags.invalid(
                    INITIAL_ADVERTISE_PEER_URLS,
                    QUORLITE_REPLICAS + " needs one URL whose host begins with the name, such as http://" + name.group()
                            + ".SERVICE:2380");
        }
        if (urls.get(0).usesTls() && !flags.isSet(PEER_TRUSTED_CA_FILE)) {
            throw flags.invalid(
                    QUORLITE_REPLICAS,
                    "with TLS, only a verified peer may replace a member; set " + PEER_TRUSTED_CA_FILE);
        }
        if (flags.isOn(FORCE_NEW_CLUSTER)) {
            throw flags.invalid(
                    QUORLITE_REPLICAS,
                    FORCE_NEW_CLUSTER + " would split the cluster, because all pods get the flag. Create the file "
                            + FORCE_NEW_CLUSTER.key()
                            + " in the data directory of one member, and restart that member");
        }
        Replicas replicas =
                new Replicas(flags.text(QUORLITE_REPLICAS), name, urls.get(0).address());
        try {
            var unused = replicas.count();
        } catch (IOException e) {
            throw flags.invalid(QUORLITE_REPLICAS, ErrorTranslator.describe(e));
        }
        return Optional.of(replicas);
    }

    /**
     * Returns the declared number of members. If the flag names a file, each call reads that file again.
     *
     * @throws IOException if the file is unreadable, or the number is invalid
     */
    int count() throws IOException {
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
    int ordinal() {
        return ordinal;
    }

    String name(int member) {
        return prefix + member;
    }

    PeerAddress address(int member) {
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
     * Returns whether this member is missing from a peer's member list that a quorum of its cluster has confirmed.
     * Blocks.
     */
    boolean isDropped(long clusterId, long memberId, PeerClient client) throws IOException, InterruptedException {
        return confirmedListings(clusterId, client).stream()
                .anyMatch(listing -> listing.member(memberId).isEmpty());
    }

    /** Returns the peers' member lists that a quorum of the cluster has confirmed. Blocks. */
    List<ClusterListing> confirmedListings(long clusterId, PeerClient client) throws IOException, InterruptedException {
        try {
            return ClusterListing.fetchAll(
                            client, others(count()).stream().map(this::address).toList())
                    .stream()
                    .filter(listing -> listing.current() && listing.clusterId() == clusterId)
                    .toList();
        } catch (AgentException peerRunsEtcd) {
            return List.of();
        }
    }
}
