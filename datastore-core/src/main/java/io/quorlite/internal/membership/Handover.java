package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.Role;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.internal.support.Loggers;
import io.quorlite.members.ClusterRecords;
import io.quorlite.replication.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Hands over a member's duties before it stops: first leadership, then its voter role if another member can take it.
 * The member requests a replacement voter by setting its replicated attribute {@code stopping}, which is cleared at the
 * next start. Thread-safe; no method blocks.
 */
public final class Handover {
    private static final Logger log = Loggers.getLogger(Handover.class);
    private static final long POLL_MILLIS = 50;

    private final String name;
    private final long memberId;
    private final Replication replication;
    private final ClusterRecords records;
    private final MemberRecords attributes;
    private final BooleanSupplier automaticRoles;
    private final ScheduledExecutorService timer;
    private final LongSupplier nanoClock;

    // whether the "stopping" attribute left by the previous process run has been cleared
    private volatile boolean stoppingCleared;
    private volatile boolean clearingStopping;
    private volatile boolean handingOver;

    /**
     * Creates the shutdown handover of the member {@code name}.
     *
     * @param automaticRoles whether automatic role management is enabled, so that the leader would promote a
     *     replacement
     */
    public Handover(
            String name,
            Replication replication,
            ClusterRecords records,
            BooleanSupplier automaticRoles,
            ScheduledExecutorService timer,
            LongSupplier nanoClock) {
        this.name = name;
        this.memberId = replication.status().memberId();
        this.replication = replication;
        this.records = records;
        this.attributes = new MemberRecords(records);
        this.automaticRoles = automaticRoles;
        this.timer = timer;
        this.nanoClock = nanoClock;
    }

    /**
     * Starts handing this member's leadership and voter role to other members. The future never fails; it completes
     * when that is done, no member can take over, or {@code timeout} has elapsed.
     */
    public CompletableFuture<Void> begin(Duration timeout) {
        handingOver = true;
        long deadlineNanos = nanoClock.getAsLong() + timeout.toNanos();
        return handOverLeadership(timeout)
                .thenCompose(done -> handOverVoterRole(deadlineNanos))
                .exceptionally(failure -> {
                    log.info(
                            "{} is stopping without completing its leadership and voter handover: {}",
                            name,
                            Reason.of(failure));
                    return null;
                });
    }

    /** Returns whether {@link #begin} has been called, so that this member is about to stop. */
    public boolean hasBegun() {
        return handingOver;
    }

    private CompletableFuture<Void> handOverLeadership(Duration timeout) {
        boolean alone = members().stream().noneMatch(m -> !m.learner() && m.id() != memberId);
        if (!replication.status().isLeader() || alone) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = replication.transferLeadership(0).exceptionally(failure -> {
            log.info("{} could not transfer leadership: {}", name, Reason.of(failure));
            return null;
        });
        try {
            var expiry = timer.schedule(() -> done.complete(null), timeout.toNanos(), TimeUnit.NANOSECONDS);
            return done.thenRun(() -> expiry.cancel(false));
        } catch (RejectedExecutionException closing) {
            return done;
        }
    }

    private CompletableFuture<Void> handOverVoterRole(long deadlineNanos) {
        if (!automaticRoles.getAsBoolean() || !votes() || isOver(deadlineNanos) || !hasSuccessor()) {
            return CompletableFuture.completedFuture(null);
        }
        log.info("{} is stopping and requests that another member replace it as a voter", name);
        return attributes.change(memberId, known -> known.stopping(true)).thenCompose(changed -> {
            CompletableFuture<Void> done = new CompletableFuture<>();
            later(done, () -> changed ? awaitDemotion(deadlineNanos) : handOverVoterRole(deadlineNanos));
            return done;
        });
    }

    private CompletableFuture<Void> awaitDemotion(long deadlineNanos) {
        boolean gone = !votes();
        if (gone || isOver(deadlineNanos)) {
            log.info(
                    gone
                            ? "{} is no longer a voter"
                            : "{} is stopping while still a voter: no member replaced it before the timeout",
                    name);
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        later(done, () -> awaitDemotion(deadlineNanos));
        return done;
    }

    /**
     * Returns whether a learner is eligible to become a voter. Only the leader knows whether that learner has also
     * caught up.
     */
    private boolean hasSuccessor() {
        return members().stream().anyMatch(m -> m.learner() && mayVote(attributes.of(m.id())));
    }

    private static boolean mayVote(MemberAttributes learner) {
        return !learner.joining()
                && !learner.draining()
                && !learner.stopping()
                && (learner.wish() == null || learner.wish() == Role.VOTER);
    }

    private boolean votes() {
        return members().stream().anyMatch(m -> m.id() == memberId && !m.learner());
    }

    private List<Member> members() {
        return replication.members();
    }

    private boolean isOver(long deadlineNanos) {
        return nanoClock.getAsLong() - deadlineNanos >= 0;
    }

    private interface Step {
        CompletableFuture<Void> begin();
    }

    private void later(CompletableFuture<Void> done, Step step) {
        try {
            timer.schedule(() -> follow(done, step), POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            done.complete(null);
        }
    }

    private static void follow(CompletableFuture<Void> done, Step step) {
        step.begin().whenComplete((ended, failure) -> {
            if (failure == null) {
                done.complete(null);
            } else {
                done.completeExceptionally(failure);
            }
        });
    }

    /**
     * Clears this member's {@code stopping} attribute, with which the previous process run asked to be replaced as a
     * voter. Call it periodically while a leader is known.
     */
    public void clearStopping() {
        if (stoppingCleared || clearingStopping || handingOver) {
            return;
        }
        clearingStopping = true;
        records.sync()
                .thenCompose(seen -> handingOver
                        ? CompletableFuture.completedFuture(false)
                        : attributes.change(memberId, known -> known.stopping(false)))
                .whenComplete((changed, failure) -> {
                    stoppingCleared = failure == null && changed;
                    clearingStopping = false;
                });
    }
}
