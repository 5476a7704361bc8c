package io.quorlite.internal.membership;

import io.quorlite.members.ClusterRecords;
import io.quorlite.members.Release;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.Replication;
import io.quorlite.system.SystemTxn;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets a new cluster's initial version: this release, once all members have reported that they run it. If some members
 * run an older release, the cluster starts at the oldest release and is upgraded like any other. Runs on the leader,
 * and on a member that founded the cluster alone. Thread-safe.
 */
final class InitialVersion {
    /**
     * How long one poll waits for all members to report their software release. A member that is replicating the log
     * but misses two consecutive polls is assumed to run release 0.1, which never reports.
     */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(InitialVersion.class);

    private final Replication replication;
    private final ClusterRecords records;
    private final StoredVersion version;
    private final VersionPoll versionPoll;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile Set<Long> unresponsiveBefore = Set.of();

    InitialVersion(Replication replication, ClusterRecords records, StoredVersion version, VersionPoll versionPoll) {
        this.replication = replication;
        this.records = records;
        this.version = version;
        this.versionPoll = versionPoll;
    }

    /**
     * Makes one attempt to determine and store the new cluster's version, unless an attempt is in progress. Call it
     * repeatedly until the cluster has a version.
     */
    void poll() {
        if ((version.isSoleFounder() || !isAnyMemberUnreachable()) && busy.compareAndSet(false, true)) {
            // A member that created the cluster alone has used this release's commands from the start, so the releases
            // of members that joined since do not matter.
            CompletableFuture<?> step = version.isSoleFounder() ? setVersion(Release.THIS) : ask();
            var unused = step.whenComplete((done, failure) -> busy.set(false));
        }
    }

    /**
     * Returns whether any member is unreachable. Asking all members for their release would then only add useless
     * entries to the log.
     */
    private boolean isAnyMemberUnreachable() {
        return replication.progress().stream().anyMatch(member -> member.silentMillis() > RoleView.OFFLINE_MILLIS_MIN);
    }

    private CompletableFuture<Boolean> ask() {
        long index = replication.status().commitIndex();
        return versionPoll.ask(REQUEST_TIMEOUT).thenCompose(result -> {
            List<Release> releases = result.silent().stream()
                    .flatMap(member -> reportedRelease(member).stream())
                    .toList();
            if (!releases.isEmpty() && releases.size() == result.silent().size()) {
                return setVersion(Collections.min(releases));
            }
            Set<Long> unresponsive = havingReached(
                    index,
                    result.silent().stream()
                            .filter(member -> reportedRelease(member).isEmpty())
                            .toList());
            boolean older = unresponsive.stream().anyMatch(unresponsiveBefore::contains);
            unresponsiveBefore = unresponsive;
            return older ? setVersion(Release.FIRST) : CompletableFuture.completedFuture(false);
        });
    }

    /**
     * Returns the release that {@code member} reported in the current {@link VersionPoll}, or empty if it has not
     * responded. Release 0.1 never responds.
     */
    private Optional<Release> reportedRelease(Member member) {
        return MemberRelease.of(records, member.id())
                .filter(reported ->
                        reported.answered() != 0 && reported.answered() == VersionPoll.currentNumber(records))
                .map(MemberRelease::release);
    }

    private Set<Long> havingReached(long index, List<Member> members) {
        Set<Long> ids = members.stream().map(Member::id).collect(Collectors.toSet());
        return replication.progress().stream()
                .filter(member -> member.matchIndex() >= index && ids.contains(member.memberId()))
                .map(MemberProgress::memberId)
                .collect(Collectors.toUnmodifiableSet());
    }

    private CompletableFuture<Boolean> setVersion(Release first) {
        log.info("setting the new cluster's initial version to {}", first);
        return records.commit(
                new SystemTxn(List.of(version.view().unchanged()), List.of(StoredVersion.changeTo(first))));
    }
}
