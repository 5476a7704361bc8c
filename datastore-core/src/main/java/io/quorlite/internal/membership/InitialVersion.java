package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.support.Loggers;
import io.quorlite.members.ClusterRecords;
import io.quorlite.members.Release;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemTxn;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sets a new cluster's initial version: the oldest release that its running members report. Reports from a quorum of
 * the initial members are enough. An initial member that starts later with an older release stops, and says which
 * release it needs. Runs on the leader, and on a member that founded the cluster alone. Used by one thread.
 */
final class InitialVersion {
    /**
     * How long the leader, after a quorum has reported, waits for unreachable initial members to report their releases.
     * They may be starting right now.
     */
    private static final long UNREACHABLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long the leader, after a quorum has reported, waits for a reachable initial member to report its release. */
    private static final long REACHABLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Logger log = Loggers.getLogger(InitialVersion.class);

    private final Replication replication;
    private final ClusterRecords records;
    private final StoredVersion version;
    private final LongSupplier nanoClock;
    private final AtomicBoolean busy = new AtomicBoolean();
    private @Nullable Long
            quorumNanos; // when a quorum of the initial members had first reported their releases; null until then

    InitialVersion(Replication replication, ClusterRecords records, StoredVersion version, LongSupplier nanoClock) {
        this.replication = replication;
        this.records = records;
        this.version = version;
        this.nanoClock = nanoClock;
    }

    /** Stores the new cluster's version if it can be determined. Call it repeatedly until the cluster has a version. */
    void poll() {
        // A member that created the cluster alone has used this release's commands from the start, so the releases of
        // members that joined since do not matter.
        Optional<Release> first = version.isSoleFounder() ? Optional.of(Release.THIS) : oldestReported();
        first.ifPresent(oldest -> store(Collections.max(List.of(oldest, Release.FLOOR))));
    }

    /** Proposes the cluster version, unless a proposal is in flight. */
    void store(Release release) {
        SystemTxn.Condition unchanged = version.view().unchanged();
        if (!version.reachesFloor() && busy.compareAndSet(false, true)) {
            log.info("setting the cluster version to {}", release);
            var unused = records.commit(new SystemTxn(List.of(unchanged), List.of(VersionRecords.changeTo(release))))
                    .whenComplete((done, failure) -> busy.set(false));
        }
    }

    /** Returns the oldest reported release, or empty while more reports are worth waiting for. */
    private Optional<Release> oldestReported() {
        List<Member> members = replication.members();
        List<Member> voters =
                members.stream().filter(member -> !member.learner()).toList();
        if (voters.stream().filter(voter -> hasReported(voter.id())).count() <= voters.size() / 2) {
            return Optional.empty();
        }
        long now = nanoClock.getAsLong();
        if (quorumNanos == null) {
            quorumNanos = now;
        }
        long waitNanos = replication.progress().stream()
                .filter(member -> !hasReported(member.memberId()))
                .mapToLong(member ->
                        member.silentMillis() > RoleView.OFFLINE_MILLIS_MIN ? UNREACHABLE_NANOS : REACHABLE_NANOS)
                .max()
                .orElse(0);
        if (now - quorumNanos < waitNanos) {
            return Optional.empty();
        }
        return Stream.concat(
                        Stream.of(Release.THIS),
                        members.stream().flatMap(member -> version.view().of(member.id()).stream()))
                .min(Comparator.naturalOrder());
    }

    private boolean hasReported(long memberId) {
        return version.view().of(memberId).isPresent();
    }
}
