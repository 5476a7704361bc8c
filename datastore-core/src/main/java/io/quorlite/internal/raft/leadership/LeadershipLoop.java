package io.quorlite.internal.raft.leadership;

import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.membership.roles.Candidacy;
import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.Fitness;
import io.quorlite.internal.membership.roles.HandoverDamper;
import io.quorlite.internal.membership.roles.HandoverPlanner;
import io.quorlite.internal.membership.roles.HandoverPlanner.Cause;
import io.quorlite.internal.membership.roles.HandoverPlanner.Leader;
import io.quorlite.internal.membership.roles.HandoverPlanner.Report;
import io.quorlite.internal.membership.roles.Responsiveness;
import io.quorlite.internal.raft.stall.StallMonitor;
import io.quorlite.internal.raft.state.FollowerProgress;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Futures;
import io.quorlite.internal.support.Loggers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Starts every leadership transfer. On each tick, a leader passes its own and the voters' current conditions to
 * {@link HandoverPlanner}, and runs the resulting {@link LeadershipTransfer}. Thread-safe; no method blocks. Fields
 * that are not volatile belong to the watchdog thread.
 */
public final class LeadershipLoop {
    private static final Logger LOG = Loggers.getLogger(LeadershipLoop.class);
    private static final long POLL_MILLIS = 2;
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

    /** The timeout of the query for a request. It is short, because a closing member waits for the transfer. */
    private static final Duration REQUEST_QUERY_TIMEOUT = Duration.ofMillis(300);

    /** The ticks between two queries of a leader that is not looking for a successor. */
    private static final int IDLE_QUERY_TICKS = 4;

    /** How long the target of a failed transfer is skipped. The leader preference has its own backoff. */
    private static final long EXCLUDED_MILLIS = 10_000;

    /** The least time between this member's transfers to voters that need a snapshot too. */
    private static final long ROTATION_MILLIS = 60_000;

    /** How long a requested transfer overrides the leader preference. */
    private static final long YIELD_MILLIS = 600_000;

    /** A transfer that this member started on request, as the leader of {@code term}. */
    private record Yield(long term, long millis) {}

    private final LeaderParts parts;
    private final StallMonitor stalls;
    private final Supplier<Candidacy> candidacy;
    private final BooleanSupplier hasCompleteLog;
    private final ScheduledExecutorService thread;
    private final VoterConditions voters;
    private final HandoverDamper damper = new HandoverDamper();
    private final Map<Long, Long> excludedUntilMillis = new HashMap<>();
    private final Set<CompletableFuture<Void>> requests = ConcurrentHashMap.newKeySet();
    private final long[] recentLastIndexes = new long[3]; // the end of the log at each of the last ticks
    private long ticks;
    private long nextRotationMillis = nowMillis();
    private boolean querying;
    private @Nullable LeadershipTransfer transfer;
    private CompletableFuture<Void> outcome = new CompletableFuture<>(); // of the latest transfer
    private volatile List<Report> lastReports = List.of();
    private volatile @Nullable Yield yielded;
    private volatile boolean fenced;

    /**
     * Creates the loop, and starts responding to other leaders' queries.
     *
     * @param hasCompleteLog tests whether the log contains all applied entries
     * @param thread the watchdog thread, which calls {@link #tick}
     */
    public LeadershipLoop(
            LeaderParts parts,
            StallMonitor stalls,
            Supplier<Candidacy> candidacy,
            BooleanSupplier hasCompleteLog,
            ScheduledExecutorService thread) {
        this.parts = parts;
        this.stalls = stalls;
        this.candidacy = candidacy;
        this.hasCompleteLog = hasCompleteLog;
        this.thread = thread;
        this.voters = new VoterConditions(parts.transport(), parts.membership());
        voters.serve(this::ownReport);
    }

    /** Returns whether this member must reject SOFAJRaft's requests. */
    public boolean isFenced() {
        return fenced;
    }

    /** Returns whether this member may be a candidate. A member that cannot apply entries cannot lead. */
    public boolean mayStand() {
        return hasCompleteLog.getAsBoolean() && !fenced && !stalls.has(Impairment.Kind.APPLY_STALLED);
    }

    /** Returns the voters that are stalled or have just been, as far as this member knows. */
    public Set<Long> stalledVoters() {
        return Stream.concat(lastReports.stream(), Stream.of(ownReport()))
                .filter(each -> each.responsiveness() == Responsiveness.STALLED)
                .map(Report::memberId)
                .collect(Collectors.toUnmodifiableSet());
    }

    private Report ownReport() {
        Candidacy own = candidacy.get();
        Yield last = yielded;
        return new Report(
                parts.selfId(),
                fenced ? Responsiveness.STALLED : stalls.responsiveness(),
                parts.engine().lastIndex(),
                own.rank(),
                mayStand() && parts.membership().hasConnectedQuorum() ? own.fitness() : Fitness.INELIGIBLE,
                last != null
                        && parts.term().getAsLong() == last.term() + 1
                        && nowMillis() - last.millis() < YIELD_MILLIS);
    }

    /** Decides from the current state whether to transfer leadership. Call it after each observation of the stalls. */
    public void tick() {
        recentLastIndexes[(int) (ticks++ % recentLastIndexes.length)] =
                parts.engine().lastIndex();
        long term = parts.term().getAsLong();
        damper.observe(term, candidacy.get().domainVersion());
        if (fenced) {
            fenced = parts.engine().leadsNow() || stalls.isWriting();
        } else if (!parts.leadsIn(term)) {
            lastReports = List.of();
        } else if (!querying && (cause() != null || ticks % IDLE_QUERY_TICKS == 0)) {
            querying = true;
            var unused = voters.query(QUERY_TIMEOUT)
                    .thenAcceptAsync(
                            reports -> {
                                querying = false;
                                lastReports = reports;
                                plan(term, reports);
                            },
                            thread);
        }
    }

    private @Nullable Cause cause() {
        Cause cause = HandoverPlanner.cause(
                stalls.has(Impairment.Kind.DISK_STALLED), stalls.has(Impairment.Kind.APPLY_STALLED), candidacy.get());
        return cause == Cause.APPLY_STALLED && !stalls.applyHangs() ? Cause.BACKLOG : cause;
    }

    private void plan(long term, List<Report> reported) {
        Cause cause = cause();
        if (cause == null || transfer != null || !parts.leadsIn(term)) {
            return;
        }
        long now = nowMillis();
        excludedUntilMillis.values().removeIf(until -> until <= now);
        Leader leader = leader(cause);
        List<Report> reports = cause == Cause.OUTRANKED
                ? damper.damp(leader, matched(reported), now)
                : matched(reported).stream()
                        .map(each -> excludedUntilMillis.containsKey(each.memberId())
                                ? each.withFitness(Fitness.INELIGIBLE)
                                : each)
                        .toList();
        successor(leader, reports).ifPresent(target -> {
            if (cause == Cause.BACKLOG && !damper.allowsTransferForBacklog(now)) {
                return;
            }
            if (cause == Cause.OUTRANKED) {
                damper.transferring(target, now);
            } else if (cause == Cause.UNFIT) {
                nextRotationMillis = now + ROTATION_MILLIS;
            }
            start(target, term, cause);
        });
    }

    private OptionalLong successor(Leader leader, List<Report> reports) {
        return HandoverPlanner.successor(leader, parts.membership().newestVoters(), reports);
    }

    /**
     * Returns this leader's state for the planner. Under load every follower lacks some entries, so a follower counts
     * as lagging only if it lacks a committed entry that was already in the log two ticks ago.
     */
    private Leader leader(Cause cause) {
        long olderLastIndex = recentLastIndexes[(int) (ticks % recentLastIndexes.length)];
        return new Leader(
                ownReport().withFitness(candidacy.get().fitness()),
                cause,
                Math.max(1, Math.min(olderLastIndex, parts.engine().committedIndex())),
                stalls.millisOf(
                        cause == Cause.DISK_STALLED ? Impairment.Kind.DISK_STALLED : Impairment.Kind.APPLY_STALLED),
                nowMillis() >= nextRotationMillis);
    }

    /** Replaces each voter's last index with its match index, because a log may end with entries to be truncated. */
    private List<Report> matched(List<Report> reports) {
        FollowerProgress progress = parts.progress();
        return reports.stream()
                .map(each ->
                        each.withLastIndex(progress.alive(each.memberId()) ? progress.matchIndex(each.memberId()) : 0))
                .toList();
    }

    /** Requests a transfer; see {@link io.quorlite.datastore.internal.replication.Replication#transferLeadership}. */
    public CompletableFuture<Void> request(long memberId) {
        Leadership.View view = parts.leadership().view();
        if (!view.leading() || !parts.leadsIn(view.term())) {
            return failed(Kind.NOT_LEADER, "only the leader can transfer leadership");
        }
        if (memberId == parts.selfId()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> result = new CompletableFuture<>();
        requests.add(result);
        CompletableFuture<List<Report>> query =
                memberId == 0 ? voters.query(REQUEST_QUERY_TIMEOUT) : CompletableFuture.completedFuture(List.of());
        var unused = query.thenComposeAsync(reports -> requested(memberId, view.term(), reports), thread)
                .whenComplete((done, failure) -> respond(result, failure));
        return result;
    }

    private CompletableFuture<Void> requested(long memberId, long term, List<Report> reports) {
        if (transfer != null) {
            return memberId == 0 || memberId == transfer.target
                    ? outcome
                    : failed(Kind.NOT_LEADER, "another leadership transfer is in progress");
        }
        long target = memberId != 0
                ? memberId
                : successor(leader(Cause.REQUESTED), matched(reports)).orElse(0);
        if (target == 0) {
            return failed(Kind.MEMBERSHIP, "cannot transfer leadership: no other voter is responding");
        }
        if (!parts.membership().isNewestVoter(target)) {
            return failed(
                    Kind.MEMBERSHIP,
                    "cannot transfer leadership: member " + MemberIds.text(target) + " is not a voter");
        }
        yielded = new Yield(term, nowMillis());
        start(target, term, Cause.REQUESTED);
        return outcome;
    }

    /** Completes a request on a new thread, because the application's callbacks must not block the watchdog. */
    private void respond(CompletableFuture<Void> request, @Nullable Throwable failure) {
        if (requests.remove(request)) {
            DaemonThreads.start("raft-transferred", () -> {
                if (failure == null) {
                    request.complete(null);
                } else {
                    request.completeExceptionally(Futures.unwrap(failure));
                }
            });
        }
    }

    private void start(long target, long term, Cause cause) {
        Candidacy own = candidacy.get();
        String reason = switch (cause) {
            case DISK_STALLED, APPLY_STALLED, BACKLOG -> "is stalled";
            case REQUESTED -> "was asked to step down";
            case UNFIT -> own.fitness().description();
            case OUTRANKED -> own.rank() == Rank.ARBITER ? "is an arbiter" : "is outside the leader domain";
        };
        String message = MemberIds.text(parts.selfId()) + " " + reason + ", and transfers the leadership of term "
                + term + " to " + MemberIds.text(target);
        if (cause.isStall() || Fitness.LEAVING.isAbove(own.fitness())) {
            LOG.warn(message);
        } else {
            LOG.info(message);
        }
        outcome = new CompletableFuture<>();
        transfer = new LeadershipTransfer(parts, target, term, cause, () -> fenced = true);
        advance(transfer);
    }

    private void advance(LeadershipTransfer running) {
        try {
            if (running.advance()) {
                if (running.cause == Cause.BACKLOG) {
                    damper.transferredForBacklog(nowMillis());
                }
                end().complete(null);
            } else {
                var unused = thread.schedule(() -> advance(running), POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (ReplicationException | RuntimeException e) {
            LOG.info("{}: {}", parts.config().self().name(), e.getMessage());
            excludedUntilMillis.put(running.target, nowMillis() + EXCLUDED_MILLIS);
            yielded = null;
            end().completeExceptionally(e);
        }
    }

    private CompletableFuture<Void> end() {
        parts.engine().pauseProposals(false);
        parts.transactions().resume();
        transfer = null;
        return outcome;
    }

    /** Fails the pending requests. Call it after the watchdog thread has been shut down. */
    public void close() {
        requests.forEach(each -> respond(each, new ReplicationException(Kind.STOPPED, "the Raft node is stopping")));
    }

    private static CompletableFuture<Void> failed(Kind kind, String message) {
        return CompletableFuture.failedFuture(new ReplicationException(kind, message));
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
