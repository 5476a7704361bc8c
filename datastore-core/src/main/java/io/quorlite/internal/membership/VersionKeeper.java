package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.MemberBelongings;
import io.quorlite.datastore.internal.VersionView;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.members.ClusterRecords;
import io.quorlite.members.Release;
import io.quorlite.replication.Member;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Publishes this member's release and maintains the cluster version. It sets a new cluster's initial version, and
 * raises the version on request if all members run this release. Thread-safe; only the version listener may block.
 */
public final class VersionKeeper implements MemberBelongings {
    public static final long TICK_MILLIS = 100;

    private static final int ATTEMPTS_MAX = 5;

    /**
     * The number of {@link #tick} calls to skip after one found nothing to do. A change of the cluster metadata ends
     * the pause early.
     */
    private static final int IDLE_TICKS = 10;

    private final Replication replication;
    private final ClusterRecords records;
    private final StoredVersion version;
    private final BooleanSupplier founding;
    private final BooleanSupplier corrupt;
    private final Runnable versionListener;
    private final Supplier<CompletableFuture<Void>> probePeers;
    private final VersionPoll versionPoll;
    private final InitialVersion initialVersion;
    private final AtomicBoolean publishing = new AtomicBoolean();
    private volatile boolean changed = true;
    private volatile boolean hasData;
    private @Nullable CompletableFuture<Void> probe; // used only by the ticking thread
    private int ticksToSkip; // used only by the ticking thread

    /**
     * Creates the component that maintains the cluster version on this member.
     *
     * @param founding whether this member is one of a new cluster's initial members and has not yet seen a stored
     *     cluster version
     * @param hadData whether this member had applied an entry when it started
     * @param corrupt whether this member cannot read the stored version
     * @param versionListener runs repeatedly after the cluster has stored a version of at least {@link Release#FLOOR}
     * @param probePeers completes if no peer runs an older release, and otherwise stops this member. A joining member
     *     needs it, because that member learns the cluster version only when it has caught up.
     * @param random generates {@link VersionPoll} request numbers that differ from those of other members
     */
    public VersionKeeper(
            Replication replication,
            ClusterRecords records,
            StoredVersion version,
            BooleanSupplier founding,
            BooleanSupplier corrupt,
            boolean hadData,
            Runnable versionListener,
            Supplier<CompletableFuture<Void>> probePeers,
            LongSupplier random,
            LongSupplier nanoClock) {
        this.replication = replication;
        this.records = records;
        this.version = version;
        this.founding = founding;
        this.corrupt = corrupt;
        this.hasData = hadData;
        this.versionListener = versionListener;
        this.probePeers = probePeers;
        this.versionPoll = new VersionPoll(replication, records, version, random, nanoClock);
        this.initialVersion = new InitialVersion(replication, records, version, nanoClock);
    }

    /**
     * Raises the cluster version to this member's software release. Fails with
     * {@link ReplicationException.Kind#MEMBERSHIP} unless every member confirms within {@code timeout} that it runs
     * that release.
     */
    public CompletableFuture<Void> raise(Duration timeout) {
        return raise(timeout, ATTEMPTS_MAX);
    }

    private CompletableFuture<Void> raise(Duration timeout, int attempts) {
        changed = true;
        return versionPoll.ask(timeout).thenCompose(result -> {
            if (result.done()) {
                return CompletableFuture.completedFuture(null);
            }
            return result.silent().isEmpty() && attempts > 1
                    ? raise(timeout, attempts - 1)
                    : CompletableFuture.failedFuture(notConfirmed(result.silent()));
        });
    }

    private static ReplicationException notConfirmed(List<Member> unresponsive) {
        String reason = unresponsive.isEmpty()
                ? "concurrent changes by other members kept interrupting the version check; retry"
                : unresponsive.stream().map(Member::name).collect(Collectors.joining(", "))
                        + (unresponsive.size() == 1 ? " has" : " have") + " not confirmed running version "
                        + Release.THIS;
        return new ReplicationException(ReplicationException.Kind.MEMBERSHIP, reason);
    }

    /**
     * Makes the next {@link #tick} recheck the cluster version and this member's reported release. Call it after the
     * cluster metadata has changed.
     */
    public void changed() {
        changed = true;
    }

    /**
     * Publishes this member's release and advances any pending change of the cluster version; skips most calls while
     * idle. Call it every {@link #TICK_MILLIS}, on one thread.
     */
    public void tick() {
        if (ticksToSkip > 0 && !changed) {
            ticksToSkip--;
            return;
        }
        changed = false; // reset first, so that a concurrent change triggers the next tick
        ticksToSkip = poll() ? IDLE_TICKS : 0;
    }

    /**
     * Publishes this member's release, and takes the next step in setting or raising the cluster version. Returns true
     * if nothing is left to do.
     */
    private boolean poll() {
        ReplicationStatus status = replication.status();
        long self = status.memberId();
        if (status.leaderId() == 0 || replication.members().stream().noneMatch(member -> member.id() == self)) {
            versionPoll.tickWithoutLeader();
            return false; // no leader, or this member has not been added yet
        }
        boolean reported = publishRelease(self);
        boolean forming = founding.getAsBoolean() && !corrupt.getAsBoolean();
        if (version.reachesFloor()) {
            reportVersion();
        } else if (isBelowFloor()) {
            if (probe == null) {
                probe = probePeers.get();
            }
            if (status.isLeader() && probe.isDone() && !probe.isCompletedExceptionally()) {
                initialVersion.store(Release.FLOOR);
            }
        } else if (forming && (status.isLeader() || version.isSoleFounder())) {
            initialVersion.poll();
        } else if (!hasData && version.exists()) {
            // a joining member may be replaying an old part of the log
            var unused = records.sync().thenRun(() -> hasData = true);
        }
        if (!founding.getAsBoolean() || corrupt.getAsBoolean()) {
            version.markFormed();
        }
        versionPoll.tick();
        return reported && version.reachesFloor() && !forming && versionPoll.isIdle();
    }

    /** Calls the listener without waiting for a {@link #tick}, if the version is stored. Any thread may call it. */
    public void reportVersion() {
        if (version.reachesFloor()) {
            versionListener.run();
        }
    }

    /**
     * Returns whether the cluster's data is from before {@link Release#FLOOR}, so that its other members may not
     * understand this member's log entries. Returns false while this member is joining or founding the cluster.
     */
    public boolean isBelowFloor() {
        return hasData
                && !corrupt.getAsBoolean()
                && !version.reachesFloor()
                && (version.exists() ? hasCaughtUpOnce() : !founding.getAsBoolean());
    }

    /** A member that has not applied its own report is still replaying the log from before it joined. */
    private boolean hasCaughtUpOnce() {
        return MemberRelease.of(records, replication.status().memberId()).isPresent();
    }

    /**
     * Fails any pending attempt to raise the cluster version with {@code reason}. Called when this member can no longer
     * change the cluster metadata.
     */
    public void stop(Exception reason) {
        versionPoll.stop(reason);
    }

    /**
     * Stores this member's release in the cluster metadata, unless the stored value is current and responds to the
     * latest {@link VersionPoll} request. Returns true if nothing had to be stored.
     */
    private boolean publishRelease(long self) {
        MemberRelease reported = MemberRelease.of(records, self).orElse(null);
        long requestNumber = VersionPoll.currentNumber(records);
        boolean known = reported != null
                && reported.release().equals(Release.THIS)
                && (requestNumber == 0 || reported.answered() == requestNumber);
        if (!known && publishing.compareAndSet(false, true)) {
            Change change =
                    new Change(MemberRelease.recordName(self), new MemberRelease(Release.THIS, requestNumber).encode());
            var unused = records.commit(new SystemTxn(List.of(), List.of(change)))
                    .whenComplete((done, failure) -> publishing.set(false)); // the next tick retries after a failure
        }
        return known;
    }

    /** Returns the cluster version that this object maintains. */
    public VersionView view() {
        return version.view();
    }

    @Override
    public List<Change> leftOf(Set<Long> formerMembers) {
        return formerMembers.stream()
                .map(MemberRelease::recordName)
                .filter(name -> records.get(name).isPresent())
                .map(name -> new Change(name, null))
                .toList();
    }
}
