package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.MemberBelongings;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.internal.support.Loggers;
import io.quorlite.members.ClusterRecords;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Deletes the system records of removed members. The leader does this immediately after a removal. If the leader fails
 * before it has finished, the next leader continues. That needs no extra state, because the Raft log lists the removed
 * members. Thread-safe; no method blocks.
 */
public final class FormerMembers {
    /**
     * The maximum number of consecutive transactions that delete removed members' metadata. Remaining work waits for
     * the next {@link #tick}.
     */
    private static final int TRANSACTIONS_MAX = 100;

    private static final Logger log = Loggers.getLogger(FormerMembers.class);

    private final Replication replication;
    private final ClusterRecords records;
    private final Executor executor;
    private final List<MemberBelongings> cleanups = new CopyOnWriteArrayList<>();
    private final AtomicBoolean due = new AtomicBoolean(true);
    private volatile Set<Long> seen = Set.of();

    /**
     * Creates the cleanup of removed members' metadata.
     *
     * @param executor continues the cleanup after each commit
     */
    public FormerMembers(Replication replication, ClusterRecords records, Executor executor) {
        this.replication = replication;
        this.records = records;
        this.executor = executor;
        cleanups.add(this::attributes);
    }

    public void addCleanup(MemberBelongings more) {
        cleanups.add(more);
        due.set(true);
    }

    /**
     * Makes the next {@link #tick} check for leftover metadata of removed members. Call it after the cluster metadata
     * has changed.
     */
    public void changed() {
        due.set(true);
    }

    /**
     * On the leader, starts deleting removed members' metadata if the cluster metadata or the set of removed members
     * has changed. Call it periodically.
     */
    public void tick() {
        if (!replication.status().isLeader()) {
            return;
        }
        Set<Long> former = ids();
        if (due.getAndSet(false) || !former.equals(seen)) {
            seen = former;
            var unused = clear();
        }
    }

    private Set<Long> ids() {
        return replication.formerMembers().stream().map(Member::id).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Deletes the cluster metadata of removed members. The future never fails: after an error, a later {@link #tick} on
     * this or the next leader retries.
     */
    public CompletableFuture<Void> clear() {
        return clear(TRANSACTIONS_MAX).exceptionally(failure -> {
            log.info(
                    "cannot delete the system records (cluster metadata) of removed members yet; will retry: {}",
                    Reason.of(failure));
            due.set(true);
            return null;
        });
    }

    private CompletableFuture<Void> clear(int transactions) {
        List<Change> left;
        try {
            left = remainingChanges();
        } catch (Throwable e) { // an unreadable record must not stop this member
            log.error("cannot delete the system records (cluster metadata) of removed members", e);
            return CompletableFuture.completedFuture(null);
        }
        if (left.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        if (transactions == 0) {
            due.set(true);
            return CompletableFuture.completedFuture(null);
        }
        List<Change> now = left.subList(0, Math.min(left.size(), SystemTxn.CHANGES_MAX));
        CompletableFuture<Boolean> committed = records.commit(new SystemTxn(List.of(), now));
        try {
            return committed.thenComposeAsync(done -> clear(transactions - 1), executor);
        } catch (RejectedExecutionException closing) {
            return CompletableFuture.completedFuture(null);
        }
    }

    private List<Change> remainingChanges() {
        Set<Long> former = ids();
        if (former.isEmpty()) {
            return List.of();
        }
        Map<String, Change> byName = new LinkedHashMap<>();
        for (MemberBelongings each : cleanups) {
            each.leftOf(former).forEach(change -> byName.putIfAbsent(change.name(), change));
        }
        return List.copyOf(byName.values());
    }

    private List<Change> attributes(Set<Long> former) {
        List<Change> changes = new ArrayList<>();
        for (long id : former) {
            String name = MemberAttributes.recordName(id);
            if (records.get(name).isPresent()) {
                changes.add(new Change(name, null));
            }
        }
        return changes;
    }
}
