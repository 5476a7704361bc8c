package io.quorlite.agent.cluster.upgrade;

import io.quorlite.members.Release;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.MemberState;
import io.quorlite.node.internal.admin.api.MemberStatus;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides whether the cluster is healthy enough for one node to restart. Does no I/O. */
final class Readiness {
    /** The maximum replication lag, in log entries, at which a member counts as caught up. */
    private static final long LAG_MAX = 1_000;

    private Readiness() {}

    /**
     * Returns why no node should restart now, such as a missing leader or an unhealthy or lagging member. Returns empty
     * if a restart is safe.
     *
     * @param acceptsConnections tests whether a peer address accepts connections; used for members without an admin API
     */
    static Optional<String> obstacle(ClusterStatus status, Predicate<String> acceptsConnections) {
        if (status.hasNoLeader()) {
            return Optional.of("the cluster has no leader");
        }
        return status.members().stream()
                .map(member -> obstacle(member, acceptsConnections))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> obstacle(MemberStatus member, Predicate<String> acceptsConnections) {
        String name = member.name();
        boolean unknown = member.state() == MemberState.UNKNOWN;
        if (unknown ? !acceptsConnections.test(member.peerAddress()) : !member.isHealthy()) {
            return Optional.of(
                    name + " is " + (unknown ? MemberState.DOWN : member.state()).text() + ": " + member.message());
        }
        if (member.role().equals("joining")) {
            return Optional.of(name + " is joining");
        }
        if (Boolean.TRUE.equals(member.copying())) {
            return Optional.of(name + " is receiving a snapshot");
        }
        Long lag = member.lagEntries();
        return lag != null && lag > LAG_MAX
                ? Optional.of(name + " is lagging by " + lag + " log entries")
                : Optional.empty();
    }

    /** Returns whether a member other than {@code self} is known to run a release older than {@code binaryVersion}. */
    static boolean hasOlder(ClusterStatus status, @Nullable String self, String binaryVersion) {
        Optional<Release> own = Release.of(binaryVersion);
        return own.isPresent()
                && status.members().stream()
                        .filter(member -> !member.name().equals(self))
                        .map(member -> release(member.version()))
                        .flatMap(Optional::stream)
                        .anyMatch(release -> release.compareTo(own.get()) < 0);
    }

    static Optional<Release> release(@Nullable String version) {
        return version == null ? Optional.empty() : Release.of(version);
    }
}
