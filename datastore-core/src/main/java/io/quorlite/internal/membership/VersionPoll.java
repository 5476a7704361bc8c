package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.members.ClusterRecords;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import io.quorlite.system.SystemTxn.Condition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Raises the cluster version to this release once all members confirm that they run it. A release that a member
 * reported earlier is no proof, because the member may have been downgraded since. So this class stores a request with
 * a fresh random number in the cluster metadata, and each member reports its release again with that number.
 * Thread-safe.
 */
public final class VersionPoll {
    private final Replication replication;
    private final ClusterRecords records;
    private final StoredVersion version;
    private final LongSupplier random;
    private final LongSupplier nanoClock;
    private final AtomicReference<@Nullable Request> current = new AtomicReference<>();

    /**
     * The result of asking all members to confirm that they run the same software release as this member.
     *
     * @param done whether the cluster version is now this member's release or a later one
     * @param silent the members that did not confirm. If the list is empty and {@code done} is false, a concurrent
     *     request from another member replaced this member's request
     */
    record Result(boolean done, List<Member> silent) {}

    private enum Step {
        ASKING,
        LISTENING,
        DECIDING
    }

    private static final class Request {
        private final long number;
        private final long untilNanos;
        private final CompletableFuture<Result> result = new CompletableFuture<>();
        private volatile Step step = Step.ASKING;

        private Request(long number, long untilNanos) {
            this.number = number;
            this.untilNanos = untilNanos;
        }
    }

    /**
     * Creates the poll that asks all members for their release.
     *
     * @param random generates request numbers that differ from those of other members
     */
    VersionPoll(
            Replication replication,
            ClusterRecords records,
            StoredVersion version,
            LongSupplier random,
            LongSupplier nanoClock) {
        this.replication = replication;
        this.records = records;
        this.version = version;
        this.random = random;
        this.nanoClock = nanoClock;
    }

    /**
     * Returns the random number that identifies the stored request for all members' releases, or 0 if there is no
     * request.
     */
    static long currentNumber(ClusterRecords records) {
        return records.get(VersionRecords.POLL).map(VersionPoll::number).orElse(0L);
    }

    private static long number(SystemRecord requestRecord) {
        return Long.parseLong(new String(requestRecord.value().unsafeArray(), StandardCharsets.UTF_8));
    }

    /**
     * Asks all members to confirm that they run this member's software release, and raises the cluster version if they
     * do so within {@code timeout}. If such a request is already in progress, returns that request's result.
     */
    CompletableFuture<Result> ask(Duration timeout) {
        long number = Math.max(1, random.getAsLong() >>> 1);
        Request request = new Request(number, nanoClock.getAsLong() + timeout.toNanos());
        Request other = current.compareAndExchange(null, request);
        if (other != null) {
            return other.result.copy();
        }
        records.sync()
                .thenCompose(seen -> isRaised()
                        ? CompletableFuture.completedFuture(true)
                        : records.commit(SystemTxn.put(VersionRecords.POLL, Bytes.utf8(Long.toString(number)))))
                .whenComplete((asked, failure) -> next(request, failure));
        return request.result.copy();
    }

    private void next(Request request, @Nullable Throwable failure) {
        if (failure == null) {
            request.step = Step.LISTENING;
        } else {
            current.set(null);
            request.result.completeExceptionally(failure);
        }
    }

    /**
     * Fails the pending poll (which asks all members for their software release) with {@code NO_LEADER} if the poll has
     * timed out. While there is no leader, call this method instead of {@link #tick}, on the same thread.
     */
    void tickWithoutLeader() {
        Request request = current.get();
        if (request != null && request.step == Step.LISTENING && isOverdue(request)) {
            current.set(null);
            request.result.completeExceptionally(
                    new ReplicationException(ReplicationException.Kind.NO_LEADER, "no leader is known"));
        }
    }

    /**
     * Fails the pending poll (which asks all members for their software release) with {@code reason}. Called when this
     * member can no longer change the cluster metadata. Polls that start later need no such call: they fail when they
     * try to access the cluster metadata.
     */
    void stop(Exception reason) {
        Request request = current.getAndSet(null);
        if (request != null) {
            request.result.completeExceptionally(reason);
        }
    }

    /** Returns whether this member has no request for the members' releases in progress. */
    boolean isIdle() {
        return current.get() == null;
    }

    /**
     * Checks whether all members have confirmed that they run this release, and raises the cluster version if so. Call
     * it periodically, on one thread.
     */
    void tick() {
        Request request = current.get();
        if (request == null || request.step != Step.LISTENING) {
            return;
        }
        SystemRecord requestRecord = records.get(VersionRecords.POLL).orElse(null);
        List<Member> silent = replication.members().stream()
                .filter(member -> !hasResponded(member.id(), request.number))
                .toList();
        if (isRaised()) {
            end(request, new Result(true, List.of()));
        } else if (requestRecord == null) {
            current.set(null);
            request.result.completeExceptionally(new ReplicationException(
                    ReplicationException.Kind.MEMBERSHIP, "a member that runs an older version is currently joining"));
        } else if (number(requestRecord) != request.number) {
            end(request, new Result(false, List.of()));
        } else if (silent.isEmpty()) {
            request.step = Step.DECIDING;
            records.commit(raising(requestRecord)).whenComplete((raised, failure) -> next(request, failure));
        } else if (isOverdue(request)) {
            end(request, new Result(false, silent));
        }
    }

    /**
     * Returns the metadata transaction that raises the cluster version to this member's software release. The
     * transaction has no effect if {@code requestRecord} or the cluster version has changed meanwhile. The next
     * {@link #tick} detects that case.
     */
    private SystemTxn raising(SystemRecord requestRecord) {
        return new SystemTxn(
                List.of(
                        new Condition(VersionRecords.POLL, requestRecord.version()),
                        version.view().unchanged()),
                List.of(new Change(VersionRecords.POLL, null), VersionRecords.changeTo(Release.THIS)));
    }

    private boolean isOverdue(Request request) {
        return nanoClock.getAsLong() - request.untilNanos >= 0;
    }

    private void end(Request request, Result result) {
        current.set(null);
        request.result.complete(result);
    }

    private boolean hasResponded(long memberId, long number) {
        return MemberRelease.of(records, memberId)
                .filter(reported ->
                        reported.answered() == number && reported.release().compareTo(Release.THIS) >= 0)
                .isPresent();
    }

    private boolean isRaised() {
        return version.get().compareTo(Release.THIS) >= 0;
    }
}
