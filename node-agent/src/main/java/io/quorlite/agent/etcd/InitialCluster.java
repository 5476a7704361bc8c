package io.quorlite.agent.etcd;

import static io.quorlite.agent.etcd.flags.EtcdFlag.INITIAL_ADVERTISE_PEER_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.INITIAL_CLUSTER;
import static io.quorlite.agent.etcd.flags.EtcdFlag.INITIAL_CLUSTER_TOKEN;
import static io.quorlite.agent.etcd.flags.EtcdFlag.NAME;

import io.quorlite.agent.etcd.flags.EtcdUrl;
import io.quorlite.agent.etcd.flags.FlagValues;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The members in {@code --initial-cluster}. Each is reached at the first of its sorted URLs.
 *
 * @param self this member, which is one of {@code members}
 */
record InitialCluster(List<Member> members, Member self) {
    /**
     * Parses the flag. May block for DNS lookups.
     *
     * @param peersUseTls whether this member's peer port uses TLS
     * @throws AgentException if the list is malformed or does not describe this member
     */
    static InitialCluster of(FlagValues flags, boolean peersUseTls) {
        String name = flags.text(NAME);
        List<EtcdUrl> advertised = flags.urls(INITIAL_ADVERTISE_PEER_URLS);
        if (advertised.isEmpty()) {
            throw flags.invalid(INITIAL_ADVERTISE_PEER_URLS, "give at least one URL");
        }
        Map<String, List<EtcdUrl>> urls = flags.isSet(INITIAL_CLUSTER) ? parse(flags) : Map.of(name, advertised);
        List<EtcdUrl> own = urls.get(name);
        if (own == null) {
            throw flags.invalid(
                    INITIAL_CLUSTER, "couldn't find local name \"" + name + "\" in the list; correct " + NAME);
        }
        boolean same = own.size() == advertised.size()
                && advertised.stream()
                        .allMatch(url -> own.stream().anyMatch(listed -> sameAddress(listed.address(), url.address())));
        if (!same) {
            throw flags.invalid(
                    INITIAL_CLUSTER,
                    INITIAL_ADVERTISE_PEER_URLS + " has " + advertised + ", but the list has " + own + " for " + name);
        }
        if (urls.size() > 1
                && urls.values().stream().flatMap(List::stream).anyMatch(url -> url.usesTls() != peersUseTls)) {
            throw flags.invalid(
                    INITIAL_CLUSTER,
                    "all URLs must use " + (peersUseTls ? "https" : "http") + ", like --listen-peer-urls");
        }
        String token = flags.text(INITIAL_CLUSTER_TOKEN);
        List<Member> members = new ArrayList<>();
        urls.forEach((member, its) ->
                members.add(new Member(memberId(its, token), member, its.get(0).address(), false)));
        return new InitialCluster(
                members,
                members.stream()
                        .filter(member -> member.name().equals(name))
                        .findFirst()
                        .orElseThrow());
    }

    private static Map<String, List<EtcdUrl>> parse(FlagValues flags) {
        Map<String, List<EtcdUrl>> urls = new LinkedHashMap<>();
        for (String item : flags.list(INITIAL_CLUSTER)) {
            String[] parts = item.split("=", 2);
            try {
                EtcdUrl url = EtcdUrl.parse(parts[parts.length - 1]);
                if (parts.length < 2 || url.isUnix()) {
                    throw new IllegalArgumentException(
                            "'" + item + "' is not NAME=http://HOST:PORT or NAME=https://HOST:PORT");
                }
                urls.computeIfAbsent(parts[0], name -> new ArrayList<>()).add(url);
            } catch (IllegalArgumentException e) {
                throw flags.invalid(INITIAL_CLUSTER, String.valueOf(e.getMessage()));
            }
        }
        urls.values().forEach(list -> list.sort(Comparator.comparing(EtcdUrl::text)));
        return urls;
    }

    /** Derives the same id as etcd: the first 8 bytes of the SHA-1 of the sorted URLs and the cluster token. */
    private static long memberId(List<EtcdUrl> urls, String token) {
        String text = urls.stream().map(EtcdUrl::text).collect(Collectors.joining()) + token;
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8)))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("SHA-1 is unavailable, although every JDK must provide it", e);
        }
    }

    /** Returns whether two addresses are equal, or have the same port and resolve to a common IP address. */
    static boolean sameAddress(PeerAddress one, PeerAddress other) {
        try {
            return one.equals(other)
                    || (one.port() == other.port()
                            && !Collections.disjoint(
                                    List.of(InetAddress.getAllByName(one.host())),
                                    List.of(InetAddress.getAllByName(other.host()))));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    List<PeerAddress> otherAddresses() {
        return others().stream().map(Member::peerAddress).toList();
    }

    List<Member> others() {
        return members.stream().filter(member -> !member.equals(self)).toList();
    }
}
