package io.quorlite.internal.raft.jraft;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the election and vote timeouts: longer if elections are slow, and zero if the leader is known to be dead.
 *
 * <p>Candidates and voters sync to disk before they respond. If a sync takes about as long as an election timeout, no
 * vote arrives in time, and a cluster that works with its current leader could never elect another. Each timeout
 * without a leader therefore doubles the election and vote timeouts, up to a factor of {@value #FACTOR_MAX}. The factor
 * is reset once a leader is known.
 *
 * <p>A timeout counts only if a quorum is connected, because backing off does not help if voters are unreachable.
 *
 * <p>A dead leader process is detected by its closed connections ({@link #leaderGone}), and this member may then
 * request and grant pre-votes immediately. That allows waiting {@value #UNRESPONSIVE_TIMEOUTS} election timeouts for a
 * leader that is only unresponsive: on a busy machine it is slow rather than dead, and a new leader would be just as
 * slow. A leader waits equally long for unresponsive followers.
 *
 * <p>Thread-safe.
 */
public final class ElectionBackoff {
    static final int FACTOR_MAX = 8;

    /** The number of election timeouts for which a connected member may be unresponsive. */
    public static final int UNRESPONSIVE_TIMEOUTS = 4;

    private final BooleanSupplier hasConnectedQuorum;
    private final BooleanSupplier mayStand;
    private volatile boolean leaderKnown; // written under this object's lock, which also guards factor
    private int factor = 1;
    private volatile boolean leaderGone;
    private volatile boolean started;

    private volatile @Nullable Runnable electionTimeout;

    /**
     * Creates the backoff of a member that may always be a candidate.
     *
     * @param hasConnectedQuorum whether a quorum of voters is connected; called on SOFAJRaft's timer threads, so it
     *     must not block
     */
    public ElectionBackoff(BooleanSupplier hasConnectedQuorum) {
        this(hasConnectedQuorum, VotingPolicy.UNRESTRICTED::mayStand);
    }

    /**
     * Creates the election backoff of one member.
     *
     * @param mayStand whether this member may be a candidate (see {@link VotingPolicy}); while it may not, its election
     *     timeout never expires
     */
    public ElectionBackoff(BooleanSupplier hasConnectedQuorum, BooleanSupplier mayStand) {
        this.hasConnectedQuorum = hasConnectedQuorum;
        this.mayStand = mayStand;
    }

    boolean mayStand() {
        return mayStand.getAsBoolean();
    }

    /** Records whether a leader is known. A known leader resets the backoff. */
    public synchronized void leader(boolean known) {
        leaderGone = false;
        leaderKnown = known;
        if (known) {
            factor = 1;
        }
    }

    /**
     * Records that SOFAJRaft has created its timers. Until then the election timeout is not extended, because the
     * timers must be created with the configured value.
     */
    void started() {
        started = true;
    }

    /**
     * Extends the timeouts of the election that a leader has asked this member to start. That election has no competing
     * candidate, so a retry would only discard the votes that slow disks are still writing.
     */
    public synchronized void electionRequested() {
        factor = Math.max(factor, UNRESPONSIVE_TIMEOUTS);
    }

    /**
     * Returns the election timeout for SOFAJRaft to use, in milliseconds. A follower waits this long for an
     * unresponsive leader before it requests or grants pre-votes.
     *
     * <p>The result is 0 if the leader is known to be dead, and a multiple of {@code electionMillis} while a leader is
     * known. The leader waits that long for a response from a member that it is promoting.
     */
    int effectiveElectionMillis(int electionMillis) {
        if (leaderGone) {
            return 0;
        }
        return started && leaderKnown ? UNRESPONSIVE_TIMEOUTS * electionMillis : electionMillis;
    }

    /** Records that the known leader is dead or, with false, that it is reachable again. */
    public void leaderGone(boolean gone) {
        leaderGone = gone;
    }

    /** Makes the running election timeout expire now. Does not block. */
    public void electNow() {
        Runnable running = electionTimeout;
        if (running != null) {
            running.run();
        }
    }

    /**
     * Registers the election timeout that was just started.
     *
     * @param expire makes that timeout expire early
     */
    void electionTimeoutStarted(Runnable expire) {
        electionTimeout = expire;
    }

    /** Updates the backoff after an election timeout or vote timeout has expired. */
    void timedOut() {
        boolean slow = hasConnectedQuorum.getAsBoolean();
        synchronized (this) {
            if (!slow) {
                factor = 1;
            } else if (!leaderKnown) {
                factor = Math.min(FACTOR_MAX, 2 * factor);
            }
        }
    }

    synchronized long withBackoff(long duration) {
        return duration * factor;
    }
}
