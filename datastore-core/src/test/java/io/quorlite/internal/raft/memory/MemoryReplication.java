package io.quorlite.internal.raft.memory;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.ReplicationStatus;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A member of a {@link MemoryGroup}: an implementation of {@link Replication} without disk, network or clock.
 * Thread-safe.
 *
 * <p>Entries and notifications (leadership, membership) are queued in one mailbox in the group's order, and the
 * member's executor drains it. Only one drain runs at a time, so the replica is never called concurrently or
 * reentrantly, even with a direct executor. An entry proposed from within {@code apply} is delivered by the drain in
 * progress.
 */
public final class MemoryReplication implements Replication {
    private static final int BATCH_ENTRIES_MAX = 1_000;
    private static final int WAITING_MAX = 100_000;
    private static final int ENTRY_BYTES_MAX = 8 << 20;

    /** A notification for the replica other than an entry. */
    interface Notice {
        void tell(Replica replica);
    }

    private final MemoryGroup group;
    private final long memberId;
    private final Executor executor;
    private final Runnable closeExecutor;
    private final ArrayDeque<Object> mailbox = new ArrayDeque<>(); // CommittedEntry or Notice; guarded by itself
    private boolean draining; // guarded by mailbox
    private volatile boolean stopped;
    private volatile @Nullable Replica replica;

    MemoryReplication(MemoryGroup group, long memberId, Executor executor, Runnable closeExecutor) {
        this.group = group;
        this.memberId = memberId;
        this.executor = executor;
        this.closeExecutor = closeExecutor;
    }

    /** Creates a single-member group with its own apply thread. */
    public static MemoryReplication single() {
        return singleGroup().member(1);
    }

    /**
     * Creates a single-member group that applies on {@code executor}; pass {@code Runnable::run} to apply on the
     * proposing thread.
     */
    public static MemoryReplication single(Executor executor) {
        return singleGroup().member(1, executor);
    }

    static MemoryReplication withApplyThread(MemoryGroup group, long memberId) {
        ExecutorService thread = Executors.newSingleThreadExecutor(task -> {
            Thread created = new Thread(task, "apply-" + memberId);
            created.setDaemon(true);
            return created;
        });
        return new MemoryReplication(group, memberId, thread, () -> closeAndWait(thread));
    }

    private static MemoryGroup singleGroup() {
        return new MemoryGroup(List.of(new Member(1, "memory-1", new PeerAddress("127.0.0.1", 0), false)));
    }

    @Override
    public void start(Replica replica) {
        if (this.replica != null) {
            throw new IllegalStateException("started before");
        }
        this.replica = replica;
        group.started(this, replica);
    }

    @Override
    public void propose(byte[] entry, ProposalListener listener) {
        try {
            requireRunning();
            if (entry.length > ENTRY_BYTES_MAX) {
                throw new ReplicationException(
                        Kind.TOO_LARGE, entry.length + " bytes, the limit is " + ENTRY_BYTES_MAX);
            }
            if (entry.length == 0) {
                throw new IllegalArgumentException("empty entry: those are a new leader's");
            }
            if (waiting() >= WAITING_MAX) {
                throw new ReplicationException(Kind.OVERLOADED, WAITING_MAX + " entries wait to be applied");
            }
            long term = group.term();
            listener.sent(term); // before appending, as another thread may apply the entry immediately
            group.append(entry, term);
        } catch (ReplicationException e) {
            listener.refused(e);
        }
    }

    @Override
    public CompletableFuture<Long> readBarrier() {
        try {
            leader();
            return CompletableFuture.completedFuture(group.lastIndex());
        } catch (ReplicationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<byte[]> askLeader(byte[] question) {
        try {
            Replica leading = leader().replica;
            if (leading == null) {
                throw new ReplicationException(Kind.NO_LEADER, "the leader is not started");
            }
            return leading.answer(question);
        } catch (ReplicationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public ReplicationStatus status() {
        ReplicationStatus.Role role;
        if (stopped || replica == null) {
            role = ReplicationStatus.Role.STOPPED;
        } else if (group.leaderId() == memberId) {
            role = ReplicationStatus.Role.LEADER;
        } else {
            role = ReplicationStatus.Role.FOLLOWER;
        }
        long last = group.lastIndex();
        return new ReplicationStatus(memberId, role, group.term(), group.leaderId(), last, last);
    }

    @Override
    public List<MemberProgress> progress() {
        return stopped || replica == null || group.leaderId() != memberId ? List.of() : group.progress();
    }

    /** Returns true, because in-process members need no announcement. */
    @Override
    public boolean announce() {
        return true;
    }

    @Override
    public List<Member> members() {
        return group.members();
    }

    @Override
    public List<Member> formerMembers() {
        return group.formerMembers();
    }

    /** Makes the replica persist its state. This log drops no entries. */
    @Override
    public CompletableFuture<Void> compactLog() {
        Replica started = replica;
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (started == null || stopped) {
            done.completeExceptionally(new ReplicationException(Kind.STOPPED, "not running"));
            return done;
        }
        try {
            started.persist();
            done.complete(null);
        } catch (IOException e) {
            started.fatal(e);
            done.completeExceptionally(e);
        }
        return done;
    }

    @Override
    public CompletableFuture<Void> transferLeadership(long memberId) {
        try {
            requireRunning();
            long elected = memberId == 0 ? group.otherVoter(this.memberId) : memberId;
            if (elected == 0) {
                throw new ReplicationException(Kind.NOT_LEADER, "there is no other voter");
            }
            group.elect(elected);
            return CompletableFuture.completedFuture(null);
        } catch (ReplicationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<Void> changeMember(MemberChange change) {
        try {
            leader();
            group.change(change);
            return CompletableFuture.completedFuture(null);
        } catch (ReplicationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public int entryBytesMax() {
        return ENTRY_BYTES_MAX;
    }

    @Override
    public void close() {
        if (stopped) {
            return;
        }
        group.stopped(this);
        stopped = true;
        closeExecutor.run();
    }

    long memberId() {
        return memberId;
    }

    /** Queues an entry. Called under the group's lock, in log order. */
    void enqueue(CommittedEntry entry) {
        add(entry);
    }

    void enqueue(Notice notice) {
        add(notice);
    }

    /** Starts draining the mailbox on the executor, unless a drain is in progress. */
    void drain() {
        synchronized (mailbox) {
            if (draining || mailbox.isEmpty() || stopped) {
                return;
            }
            draining = true;
        }
        executor.execute(this::deliverAll);
    }

    private void add(Object message) {
        synchronized (mailbox) {
            mailbox.add(message);
        }
    }

    private int waiting() {
        synchronized (mailbox) {
            return mailbox.size();
        }
    }

    private void deliverAll() {
        Replica target = replica;
        if (target == null) {
            throw new AssertionError("drained before start");
        }
        try {
            for (List<Object> batch = takeBatch(); !batch.isEmpty(); batch = takeBatch()) {
                deliver(target, batch);
            }
        } catch (Throwable t) { // after any error the replica's state is unknown
            stopped = true;
            group.stopped(this); // allows the member to be started again
            target.fatal(t);
        }
    }

    /** Takes either the next notice or the entries before it. Clears {@code draining} if the mailbox is empty. */
    private List<Object> takeBatch() {
        synchronized (mailbox) {
            List<Object> batch = new ArrayList<>();
            while (!stopped && !mailbox.isEmpty() && batch.size() < BATCH_ENTRIES_MAX) {
                if (mailbox.element() instanceof Notice) {
                    if (batch.isEmpty()) {
                        batch.add(mailbox.remove());
                    }
                    break;
                }
                batch.add(mailbox.remove());
            }
            draining = !batch.isEmpty();
            return batch;
        }
    }

    private static void deliver(Replica target, List<Object> batch) {
        if (batch.get(0) instanceof Notice notice) {
            notice.tell(target);
            return;
        }
        List<CommittedEntry> entries = new ArrayList<>(batch.size());
        for (Object message : batch) {
            entries.add((CommittedEntry) message);
        }
        target.apply(entries);
    }

    private void requireRunning() throws ReplicationException {
        if (stopped || replica == null) {
            throw new ReplicationException(Kind.STOPPED, "not running");
        }
    }

    private MemoryReplication leader() throws ReplicationException {
        requireRunning();
        MemoryReplication leader = group.leader();
        if (leader == null) {
            throw new ReplicationException(Kind.NO_LEADER, "no leader");
        }
        return leader;
    }

    private static void closeAndWait(ExecutorService thread) {
        thread.shutdown();
        try {
            thread.awaitTermination(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
