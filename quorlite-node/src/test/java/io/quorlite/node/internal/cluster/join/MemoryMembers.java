package io.quorlite.node.internal.cluster.join;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.PeerAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * An in-memory membership whose changes commit immediately. Adding a learner can be made to fail, as it does in a real
 * cluster if the learner does not respond. Thread-safe.
 */
public final class MemoryMembers extends StubMembers {
    private volatile Supplier<CompletableFuture<byte[]>> published =
            () -> CompletableFuture.completedFuture(new byte[0]);
    private final List<Member> members = new ArrayList<>();
    private final Map<Long, Long> silentMillis = new HashMap<>();
    private final Deque<DatastoreException> failures = new ArrayDeque<>();

    public synchronized MemoryMembers voter(long id, String name, String address) {
        members.add(new Member(id, name, PeerAddress.parse(address), false));
        return this;
    }

    synchronized void markUnreachable(long id) {
        silentMillis.put(id, Long.MAX_VALUE);
    }

    synchronized void failNext(DatastoreException.Kind kind) {
        failures.add(new DatastoreException(kind, "as told"));
    }

    @Override
    public synchronized List<Member> all() {
        return List.copyOf(members);
    }

    @Override
    public synchronized List<MemberProgress> progress() {
        return members.stream()
                .map(member -> new MemberProgress(member.id(), 1, silentMillis.getOrDefault(member.id(), 0L), false))
                .toList();
    }

    @Override
    public synchronized CompletableFuture<Void> addLearner(Member member) {
        DatastoreException failure = failures.poll();
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (members.stream().anyMatch(each -> each.name().equals(member.name()))) {
            return CompletableFuture.failedFuture(
                    new DatastoreException(DatastoreException.Kind.TOO_MANY_OPERATIONS, "the name is taken"));
        }
        members.add(member);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public synchronized CompletableFuture<Void> remove(long memberId) {
        members.removeIf(member -> member.id() == memberId);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> promote(long memberId) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> demote(long memberId) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void publishStatus(String topic, Supplier<CompletableFuture<byte[]>> status) {
        published = status;
    }

    /** Requests the status that this member has published, as a peer would. */
    public CompletableFuture<byte[]> publishedStatus() {
        return published.get();
    }
}
