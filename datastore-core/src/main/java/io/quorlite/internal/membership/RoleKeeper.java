package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.Role;
import io.quorlite.datastore.internal.RoleMember;
import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.membership.roles.RoleChange;
import io.quorlite.internal.membership.roles.RolePlanner;
import io.quorlite.internal.support.Loggers;
import io.quorlite.members.ClusterRecords;
import io.quorlite.roles.RoleTargets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages member roles while this member is the leader. It periodically asks the {@link RolePlanner} for the next
 * change and executes it. Changes run one at a time, each planned from the current state.
 *
 * <p>If a change fails, its member is skipped with exponential backoff, so that a member that cannot be promoted does
 * not block the next candidate.
 *
 * <p>Thread-safe; no method blocks. One lock guards all state; it is never held while calling the Raft log.
 */
public final class RoleKeeper {
    /**
     * The interval at which the leader checks whether roles must change. It notices an unreachable voter at most this
     * long after the offline timeout of {@link RoleView}.
     */
    public static final long TICK_MILLIS = 500;

    static final long BACKOFF_MILLIS_MIN = 1_000;
    static final long BACKOFF_MILLIS_MAX = 60_000;

    /** The retry delay while another membership change is in progress. */
    private static final long PAUSE_MILLIS = 250;

    /**
     * The key in the per-member backoff map under which a pause of all role changes is stored. No member has this id.
     */
    private static final long PLANNER = 0;

    private static final Logger log = Loggers.getLogger(RoleKeeper.class);

    /** The backoff of a member whose role change failed: when it ends, and how long the next backoff lasts. */
    private record Backoff(long untilMillis, long nextMillis) {}

    private final String name;
    private final Replication replication;
    private final RoleView view;
    private final MemberRecords attributes;
    private final ClusterRecords records;
    private final @Nullable RoleTargets configured;
    private final Predicate<Throwable> unrelated;
    private final Executor executor;
    private final LongSupplier nanoClock;

    private final UnreadableRecords unreadable = new UnreadableRecords();
    private final Object lock = new Object();
    private final TreeMap<Long, Backoff> backoffs = new TreeMap<>();
    private boolean leads;
    private long leadsSinceMillis;
    private boolean busy;
    private boolean again; // whether to check the roles again after the role change in progress

    /**
     * Creates the automatic role manager of one member.
     *
     * @param configured the configured numbers of voters and standbys (learners kept ready to replace a voter), or null
     *     to disable role management
     * @param unrelated tests whether a role change failed for a reason unrelated to the member being changed, such as
     *     another change in progress
     * @param executor runs the checks that are triggered from Raft threads
     */
    public RoleKeeper(
            String name,
            Replication replication,
            RoleView view,
            MemberRecords attributes,
            ClusterRecords records,
            @Nullable RoleTargets configured,
            Predicate<Throwable> unrelated,
            Executor executor,
            LongSupplier nanoClock) {
        this.name = name;
        this.replication = replication;
        this.view = view;
        this.attributes = attributes;
        this.records = records;
        this.configured = configured;
        this.unrelated = unrelated;
        this.executor = executor;
        this.nanoClock = nanoClock;
    }

    /** Starts managing roles because this member became the leader. */
    public void promote() {
        synchronized (lock) {
            leads = true;
            leadsSinceMillis = nowMillis();
            backoffs.clear();
        }
        wake();
    }

    public void demote() {
        synchronized (lock) {
            leads = false;
        }
    }

    /**
     * Returns the target numbers of voters and standbys (learners kept ready to replace a voter). Targets stored in the
     * cluster metadata take precedence over the configured ones. Empty if role management is disabled.
     */
    public Optional<RoleTargets> targets() {
        if (configured == null) {
            return Optional.empty();
        }
        return Optional.of(records.get(RoleTargets.RECORD_NAME)
                .flatMap(record -> unreadable.tryDecode(record, RoleTargets::decode))
                .orElse(configured));
    }

    /**
     * Schedules a check of whether any member's role must change. Safe to call on any thread, even one that holds Raft
     * locks.
     */
    public void wake() {
        try {
            executor.execute(this::poll);
        } catch (RejectedExecutionException e) {
            log.debug("{} is closing", name);
        }
    }

    /** Checks the members and starts the next role change, if one is needed and none is in progress. */
    public void poll() {
        Optional<RoleTargets> targets = targets();
        if (targets.isEmpty() || !mayBegin()) {
            return;
        }
        CompletableFuture<?> change;
        try {
            change = next(targets.get());
        } catch (RuntimeException e) { // a failure to plan role changes must not stop the member
            log.error("{} could not plan role changes and retries in {} ms", name, backOff(PLANNER), e);
            change = null;
        }
        if (change == null) {
            ended();
        }
    }

    private boolean mayBegin() {
        synchronized (lock) {
            boolean mayBegin = leads && !busy && !isBackedOff(PLANNER);
            again = leads && busy;
            busy |= mayBegin;
            return mayBegin;
        }
    }

    private void ended() {
        boolean due;
        synchronized (lock) {
            busy = false;
            due = again;
            again = false;
        }
        if (due) {
            wake();
        }
    }

    /** Starts the next role change and returns its future, or returns null if none is needed now. */
    private @Nullable CompletableFuture<?> next(RoleTargets targets) {
        List<RoleMember> members = RolePlanner.withPreference(
                view.members().stream().map(this::adjustedForPlanning).toList(), attributes::rankOf);

        RoleChange change = RolePlanner.next(members, targets).orElse(null);
        if (change == null || isBackedOff(change.memberId())) {
            return null;
        }
        Role before = members.stream()
                .filter(m -> m.id() == change.memberId())
                .map(RoleMember::role)
                .findFirst()
                .orElseThrow();
        boolean demotesVoter = before == Role.VOTER && change.role() != Role.VOTER;
        if (demotesVoter && isNewLeader() && RolePlanner.lacksReplacementVoter(members, targets)) {
            return null; // a learner that could replace this voter may just not have responded to the new leader yet
        }
        logDecision(change, before);
        return tracked(change.memberId(), execute(change, before));
    }

    private void logDecision(RoleChange change, Role before) {
        String member = view.nameOf(change.memberId());
        if (change.role() == before) {
            log.info("{} marks {} as joined: {}", name, member, change.reason());
        } else {
            log.info(
                    "{} changes the role of {} to {} (was {}): {}",
                    name,
                    member,
                    word(change.role()),
                    word(before),
                    change.reason());
        }
    }

    private static String word(Role role) {
        return role.name().toLowerCase(Locale.ROOT);
    }

    /**
     * Adjusts a member's state before role planning: a learner whose last role change failed counts as not caught up
     * during its backoff, and a newly elected leader treats every voter as online.
     */
    private RoleMember adjustedForPlanning(RoleMember m) {
        boolean online = m.online() || isNewLeader() && m.role() == Role.VOTER;
        boolean caughtUp = m.caughtUp() && (m.role() == Role.VOTER || !isBackedOff(m.id()));
        return new RoleMember(
                m.id(),
                m.role(),
                m.wish(),
                m.leader(),
                online,
                caughtUp,
                m.joining(),
                m.draining(),
                m.failureDomain(),
                m.weight());
    }

    /**
     * Executes a role change: promotes or demotes the member in Raft, and updates the label in its attributes. The
     * label is the member's role as a learner: standby (preferred for promotion) or spare.
     *
     * <p>A demotion writes the label first, so that the member has its new role at once. A promotion writes the label
     * last, because that write also marks a joining member as joined. If the attributes changed concurrently, the role
     * change stops, and the next check plans it again.
     */
    private CompletableFuture<?> execute(RoleChange change, Role before) {
        long id = change.memberId();
        if (change.role() == before) {
            return attributes.change(id, known -> known.labelled(known.label()));
        }
        if (change.role() == Role.VOTER) {
            return replication
                    .changeMember(new MemberChange.Promote(id))
                    .thenCompose(done -> attributes.change(id, known -> known.labelled(known.label())));
        }
        CompletableFuture<Boolean> labelled = attributes.change(id, known -> known.labelled(change.role()));
        return before != Role.VOTER
                ? labelled
                : labelled.thenCompose(changed -> changed
                        ? replication.changeMember(new MemberChange.Demote(id))
                        : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<?> tracked(long memberId, CompletableFuture<?> change) {
        return change.whenComplete((done, failure) -> {
            if (failure == null) {
                clearBackoff(memberId);
            } else {
                failed(memberId, failure);
            }
            ended();
        });
    }

    private void failed(long memberId, Throwable failure) {
        if (unrelated.test(failure)) {
            // Another membership change is in progress. That is not this member's fault, so pause without penalizing
            // the member.
            log.info("{} postpones the role change of {}: {}", name, view.nameOf(memberId), Reason.of(failure));
            pause();
            return;
        }
        long millis = backOff(memberId);
        log.warn(
                "{} could not change the role of {} and retries in {} ms: {}",
                name,
                view.nameOf(memberId),
                millis,
                Reason.of(failure));
    }

    private void pause() {
        synchronized (lock) {
            backoffs.put(PLANNER, new Backoff(nowMillis() + PAUSE_MILLIS, BACKOFF_MILLIS_MIN));
        }
    }

    private void clearBackoff(long memberId) {
        synchronized (lock) {
            backoffs.remove(memberId);
        }
    }

    private long backOff(long memberId) {
        synchronized (lock) {
            Backoff before = backoffs.get(memberId);
            long millis = before == null ? BACKOFF_MILLIS_MIN : before.nextMillis;
            backoffs.put(memberId, new Backoff(nowMillis() + millis, Math.min(BACKOFF_MILLIS_MAX, 2 * millis)));
            return millis;
        }
    }

    private boolean isBackedOff(long memberId) {
        synchronized (lock) {
            Backoff one = backoffs.get(memberId);
            return one != null && nowMillis() < one.untilMillis;
        }
    }

    private boolean isNewLeader() {
        synchronized (lock) {
            return nowMillis() - leadsSinceMillis < view.offlineMillis();
        }
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong());
    }
}
