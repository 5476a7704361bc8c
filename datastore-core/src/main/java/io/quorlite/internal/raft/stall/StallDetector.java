package io.quorlite.internal.raft.stall;

import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.datastore.internal.replication.Impairment.Kind;
import io.quorlite.internal.membership.roles.Responsiveness;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Derives a member's stalls and its responsiveness from periodic samples. Reads no clock. Not thread-safe. */
final class StallDetector {
    /** The age at which a write is stalled. A healthy disk needs milliseconds, and a busy one under a second. */
    private static final long DISK_MILLIS = 2_000;

    /** The age at which any other work is stalled. Client requests have timed out by then. */
    private static final long WORK_MILLIS = 5_000;

    /** The time without progress after which a running apply thread hangs. Under overload, one batch takes seconds. */
    private static final long BATCH_MILLIS = 20_000;

    /** The age at which work is slow. A disk's stall lasts until all of its work is younger. */
    private static final long SLOW_MILLIS = 1_000;

    /** How long slow or stalled work lowers the member's responsiveness. */
    private static final long REMEMBERED_MILLIS = 5_000;

    /** The time without progress after which a member is stuck, if it is neither computing nor waiting for its disk. */
    private static final long STUCK_MILLIS = 60_000;

    /**
     * A sample of the Raft log.
     *
     * @param writeMillis the age of the oldest running disk operation
     * @param locked whether a thread holds SOFAJRaft's write lock
     */
    record LogSample(long lastIndex, long durableIndex, long committedIndex, long writeMillis, boolean locked) {}

    /**
     * A sample of the apply thread.
     *
     * @param batch identifies the running batch; 0 if there is none
     * @param loading whether the thread is replacing all data, which takes long without being a stall
     * @param waiting whether the thread is parked or waits for a monitor
     */
    record ApplySample(long goalIndex, long appliedIndex, long batch, boolean loading, boolean waiting) {}

    private final Path directory;
    private final BacklogClock unwritten = new BacklogClock();
    private final BacklogClock committedUnwritten = new BacklogClock();
    private final BacklogClock unapplied = new BacklogClock();
    private final StallClock applyClock = new StallClock();
    private final StallClock commitClock = new StallClock();
    private final StallClock waitClock = new StallClock();
    private final StallClock lockClock = new StallClock();
    private long sinceSlowMillis = REMEMBERED_MILLIS;
    private long sinceStalledMillis = REMEMBERED_MILLIS;
    private long sinceBackloggedMillis = REMEMBERED_MILLIS;
    private boolean applyHangs;
    private boolean diskStalled;

    StallDetector(Path directory) {
        this.directory = directory;
    }

    /** Returns the current stalls in a mutable list. Call it every {@link StallClock#TICK_MILLIS}. */
    List<Impairment> observe(LogSample log, ApplySample apply, boolean leads, boolean leaderKnown) {
        List<Impairment> found = new ArrayList<>();
        boolean applying = !apply.loading() && (apply.batch() != 0 || apply.goalIndex() > apply.appliedIndex());
        long step = applying ? 1 + apply.appliedIndex() + apply.batch() : 0; // changes with any progress
        boolean diskResponds = log.writeMillis() < SLOW_MILLIS;
        long stuckMillis = Math.max(
                waitClock.observe(diskResponds && apply.waiting() ? step : 0),
                lockClock.observe(diskResponds && log.locked() ? 1 + log.lastIndex() : 0));
        if (stuckMillis >= STUCK_MILLIS) {
            found.add(stall(
                    Kind.STUCK,
                    stuckMillis,
                    "it is stuck and needs a restart: although its disk responds, a Raft thread has been blocked"));
        }
        long oldestMillis = Math.max(observeDisk(log, found), observeApply(apply, step, leads, found));
        sinceSlowMillis = apply.loading() || oldestMillis >= SLOW_MILLIS ? 0 : sinceSlowMillis + StallClock.TICK_MILLIS;
        sinceStalledMillis = found.isEmpty() ? sinceStalledMillis + StallClock.TICK_MILLIS : 0;

        long committed = log.committedIndex();
        long commitMillis = commitClock.observe(leaderKnown && log.lastIndex() > committed ? committed : 0);
        if (commitMillis >= WORK_MILLIS && found.isEmpty()) {
            found.add(stall(
                    Kind.COMMIT_STALLED,
                    commitMillis,
                    "its log is stalled: entry " + (committed + 1) + " has waited for "
                            + (leads ? "a quorum" : "the leader's commit")));
        }
        return found;
    }

    /**
     * Returns the age of the oldest unwritten entry or running write. An entry that the other voters have already
     * committed has the shorter limit, because that entry shows that this disk is the slow one.
     */
    private long observeDisk(LogSample log, List<Impairment> found) {
        long oldestMillis = Math.max(log.writeMillis(), unwritten.observe(log.lastIndex(), log.durableIndex()));
        long behindMillis = Math.max(
                log.writeMillis(),
                committedUnwritten.observe(Math.min(log.lastIndex(), log.committedIndex()), log.durableIndex()));
        diskStalled = behindMillis >= DISK_MILLIS || oldestMillis >= (diskStalled ? SLOW_MILLIS : WORK_MILLIS);
        if (diskStalled) {
            found.add(stall(
                    Kind.DISK_STALLED,
                    oldestMillis,
                    "its disk is stalled: a write in " + directory + " has not returned"));
        }
        return oldestMillis;
    }

    /** Returns the age of the oldest unapplied entry. A follower that is catching up is backlogged, but not stalled. */
    private long observeApply(ApplySample apply, long step, boolean leads, List<Impairment> found) {
        long pausedMillis = applyClock.observe(step);
        long oldestMillis = Math.max(
                pausedMillis, unapplied.observe(apply.loading() ? 0 : apply.goalIndex(), apply.appliedIndex()));
        applyHangs = pausedMillis >= (apply.waiting() ? WORK_MILLIS : BATCH_MILLIS);
        sinceBackloggedMillis = oldestMillis >= WORK_MILLIS ? 0 : sinceBackloggedMillis + StallClock.TICK_MILLIS;
        if ((leads ? oldestMillis : pausedMillis) >= WORK_MILLIS) {
            found.add(stall(
                    Kind.APPLY_STALLED, oldestMillis, "its apply thread is stalled: a committed log entry has waited"));
        }
        return oldestMillis;
    }

    boolean applyHangs() {
        return applyHangs;
    }

    Responsiveness responsiveness() {
        if (sinceStalledMillis < REMEMBERED_MILLIS) {
            return Responsiveness.STALLED;
        }
        if (sinceBackloggedMillis < REMEMBERED_MILLIS) {
            return Responsiveness.BACKLOGGED;
        }
        return sinceSlowMillis < REMEMBERED_MILLIS ? Responsiveness.SLOW : Responsiveness.PROMPT;
    }

    private static Impairment stall(Kind kind, long millis, String what) {
        return new Impairment(kind, 0, Duration.ofMillis(millis), what + " for " + millis / 1_000 + " s");
    }
}
