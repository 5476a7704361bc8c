package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.MemberBelongings;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.members.ClusterRecords;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Tracks which members' disks are full; members publish this in system records. A single full disk affects only its
 * member. Once the voters with free space no longer form a quorum, all members must reject writes that grow the data.
 * Otherwise no quorum might be able to append to the log, and even deletions could not commit. Thread-safe.
 */
public final class FullDisks implements MemberBelongings {
    private static final String PREFIX = "disk-full/";

    private final Replication replication;
    private final ClusterRecords records;
    private final BooleanSupplier full;
    private final AtomicBoolean publishing = new AtomicBoolean();
    private volatile boolean quorumFull;
    private volatile boolean anyFull;

    /**
     * Creates the tracker of members' full disks.
     *
     * @param full whether this member's disk is full
     */
    public FullDisks(Replication replication, ClusterRecords records, BooleanSupplier full) {
        this.replication = replication;
        this.records = records;
        this.full = full;
    }

    /** Returns whether so many voters have full disks that no quorum has free space. */
    public boolean isQuorumFull() {
        return quorumFull;
    }

    /** Returns whether any member of a cluster with several members has a full disk. */
    public boolean isAnyFull() {
        return anyFull;
    }

    /**
     * Publishes this member's disk state if it changed, and reevaluates the other members' states. Call it
     * periodically.
     */
    public void tick() {
        List<Member> members = replication.members();
        long voters = members.stream().filter(member -> !member.learner()).count();
        long votersWithSpace = members.stream()
                .filter(member -> !member.learner() && !isFull(member.id()))
                .count();
        quorumFull = voters > 1 && votersWithSpace < voters / 2 + 1;
        anyFull = members.stream().anyMatch(member -> isFull(member.id()));
        long self = replication.status().memberId();
        boolean now = members.size() > 1 && full.getAsBoolean();
        if (now != isFull(self) && publishing.compareAndSet(false, true)) {
            SystemTxn.Change change = new SystemTxn.Change(name(self), now ? Bytes.utf8("full") : null);
            var unused = records.commit(new SystemTxn(List.of(), List.of(change)))
                    .whenComplete((done, failure) -> publishing.set(false)); // the next tick retries after a failure
        }
    }

    @Override
    public List<SystemTxn.Change> leftOf(Set<Long> formerMembers) {
        return formerMembers.stream()
                .filter(this::isFull)
                .map(id -> new SystemTxn.Change(name(id), null))
                .toList();
    }

    private boolean isFull(long memberId) {
        return records.get(name(memberId)).isPresent();
    }

    private static String name(long memberId) {
        return PREFIX + MemberRecords.hex(memberId);
    }
}
