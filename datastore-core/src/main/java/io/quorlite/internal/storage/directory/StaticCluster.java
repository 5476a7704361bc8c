package io.quorlite.internal.storage.directory;

import io.quorlite.internal.support.Sha256;
import io.quorlite.replication.Member;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Derives the IDs of a statically configured cluster and its members. As in etcd, every member derives the same IDs
 * from the cluster token, names and peer addresses. Does no I/O.
 */
final class StaticCluster {
    private StaticCluster() {}

    /** Returns {@code members} sorted by name, with a derived ID for each member whose ID is 0. */
    static List<Member> identify(String token, List<Member> members) {
        List<Member> identified = new ArrayList<>();
        for (Member member : members) {
            identified.add(member.id() != 0 ? member : withId(token, member));
        }
        identified.sort(Comparator.comparing(Member::name));
        requireDistinct(identified);
        return List.copyOf(identified);
    }

    /** Derives the cluster ID, which is never 0. */
    static long clusterId(String token, List<Member> members) {
        StringBuilder text = new StringBuilder("cluster\n").append(token);
        members.stream()
                .sorted(Comparator.comparing(Member::name))
                .forEach(m -> text.append('\n').append(m.name()).append('=').append(m.peerAddress()));
        return hash(text.toString());
    }

    private static Member withId(String token, Member member) {
        long id = hash("member\n" + token + '\n' + member.name() + '=' + member.peerAddress());
        return new Member(id, member.name(), member.peerAddress(), member.learner());
    }

    private static void requireDistinct(List<Member> members) {
        requireDistinct("name", members.stream().map(Member::name).toList());
        requireDistinct("id", members.stream().map(Member::id).toList());
        requireDistinct(
                "peer address", members.stream().map(Member::peerAddress).toList());
    }

    private static void requireDistinct(String what, List<?> values) {
        if (values.stream().distinct().count() != values.size()) {
            throw new IllegalArgumentException("two members have the same " + what + ": " + values);
        }
    }

    private static long hash(String text) {
        byte[] digest = Sha256.of(text);
        long id = ByteBuffer.wrap(digest).getLong();
        return id == 0 ? 1 : id;
    }
}
