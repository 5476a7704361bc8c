package io.quorlite.node.internal.admin.status;

import io.quorlite.datastore.internal.MembershipControl;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.replication.Member;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Asks the other members whether they reach a member that this node cannot reach. Thread-safe; does not block. */
record Witnesses(MembershipControl members, long selfId) {
    private static final String TOPIC = "ReachableMembers";
    private static final long PING_MILLIS = 500;

    /** Starts responding with the IDs of the members that answer this node's ping. */
    void serve() {
        members.publishStatus(
                TOPIC,
                () -> select(member -> members.statusOf(member.id(), "").thenApply(empty -> true), PING_MILLIS)
                        .thenApply(reached -> reached.stream()
                                .map(member -> NodeRecord.hex(member.id()))
                                .collect(Collectors.joining(" "))
                                .getBytes(StandardCharsets.UTF_8)));
    }

    /** Completes with the members that reach {@code memberId}. Never fails. */
    CompletableFuture<List<Member>> of(long memberId) {
        return select(
                member -> member.id() == memberId
                        ? CompletableFuture.completedFuture(false)
                        : members.statusOf(member.id(), TOPIC)
                                .thenApply(ids ->
                                        new String(ids, StandardCharsets.UTF_8).contains(NodeRecord.hex(memberId))),
                2 * PING_MILLIS);
    }

    /** Runs {@code test} for all other members in parallel. A test that fails or times out counts as false. */
    private CompletableFuture<List<Member>> select(
            Function<Member, CompletableFuture<Boolean>> test, long timeoutMillis) {
        List<CompletableFuture<List<Member>>> results = members.all().stream()
                .filter(member -> member.id() != selfId)
                .map(member -> test.apply(member)
                        .exceptionally(failure -> false)
                        .completeOnTimeout(false, timeoutMillis, TimeUnit.MILLISECONDS)
                        .thenApply(passed -> passed ? List.of(member) : List.<Member>of()))
                .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done ->
                        results.stream().flatMap(each -> each.join().stream()).toList());
    }
}
