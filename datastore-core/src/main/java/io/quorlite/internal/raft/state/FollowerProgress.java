package io.quorlite.internal.raft.state;

import io.quorlite.internal.raft.jraft.ElectionBackoff;
import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.jraft.PeerResponses;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The leader's view of the other members' replication progress. Thread-safe. */
public final class FollowerProgress {
    /**
     * The time without a response after which a follower is considered down, not restarting, so that the log is no
     * longer retained for it.
     */
    private static final long RESTART_MILLIS_MAX = 60_000;

    private final long selfId;
    private final EngineNode engine;
    private final Leadership leadership;
    private final @Nullable PeerTransport transport;
    private final PeerResponses responses;
    private final LongSupplier term;
    private final long aliveMillis;

    /** @param term supplies the term in the vote file, which does not lag with the apply thread */
    public FollowerProgress(
            long selfId,
            EngineNode engine,
            Leadership leadership,
            @Nullable PeerTransport transport,
            PeerResponses responses,
            LongSupplier term,
            Duration electionTimeout) {
        this.selfId = selfId;
        this.engine = engine;
        this.leadership = leadership;
        this.transport = transport;
        this.responses = responses;
        this.term = term;
        this.aliveMillis = ElectionBackoff.UNRESPONSIVE_TIMEOUTS * electionTimeout.toMillis();
    }

    /** Returns the progress of each of {@code members}, or an empty list if this member is not the leader. */
    public List<MemberProgress> of(List<Member> members) {
        List<MemberProgress> all = new ArrayList<>();
        Leadership.View view = leadership.view();
        if (!view.leading()) {
            return all;
        }
        for (Member member : members) {
            all.add(
                    member.id() == selfId
                            ? new MemberProgress(selfId, engine.lastIndex(), 0, false)
                            : other(member.id(), view.term()));
        }
        return all;
    }

    private MemberProgress other(long memberId, long term) {
        PeerResponses.View seen = responses.view(memberId, term);
        long silentMillis = seen.silentNanos() == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : TimeUnit.NANOSECONDS.toMillis(seen.silentNanos());
        return new MemberProgress(memberId, seen.matchIndex(), silentMillis, seen.sendingSnapshot());
    }

    /** Returns the highest index up to which the member's log is known to match the leader's. */
    public long matchIndex(long memberId) {
        return responses.view(memberId, term.getAsLong()).matchIndex();
    }

    /** Returns whether the member is connected, and has responded within the time that heartbeats are allowed. */
    public boolean alive(long memberId) {
        return memberId == selfId
                || (isConnected(memberId)
                        && responses.view(memberId, term.getAsLong()).respondedWithin(aliveMillis));
    }

    /**
     * Returns whether a follower that responded within the last minute still needs the entry at {@code index}. A
     * follower whose log ends there does, because the next AppendEntries request names that entry's term. Returns false
     * if this member is not the leader.
     *
     * @param includeDisconnected whether all disconnected followers count; if false, a disconnected follower counts
     *     only if it was sent a snapshot in this term
     */
    public boolean anyBehind(List<Member> members, long index, boolean includeDisconnected) {
        Leadership.View view = leadership.view();
        if (!view.leading()) {
            return false;
        }
        for (Member member : members) {
            PeerResponses.View seen = responses.view(member.id(), view.term());
            if (member.id() != selfId
                    && seen.matchIndex() <= index
                    && seen.respondedWithin(RESTART_MILLIS_MAX)
                    && (includeDisconnected || seen.snapshotSent() || isConnected(member.id()))) {
                return true;
            }
        }
        return false;
    }

    private boolean isConnected(long memberId) {
        return transport != null && transport.isReachable(memberId);
    }

    /** Returns whether the member responded after the {@link System#nanoTime} value {@code nanos}. */
    public boolean respondedSince(long memberId, long nanos) {
        return memberId == selfId
                || responses.view(memberId, term.getAsLong()).silentNanos() < System.nanoTime() - nanos;
    }
}
