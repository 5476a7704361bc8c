package io.quorlite.agent.admin.operations;

import io.quorlite.node.internal.admin.api.MemberState;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.DefragRoute;
import io.quorlite.node.internal.admin.routes.DefragRoute.DefragRequest;
import io.quorlite.node.internal.admin.routes.DefragRoute.DefragResult;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Defragments members through a node's admin API.
 *
 * @param timeout the limit for each member
 * @param finished called with each member's result as soon as it is known
 */
public record RollingDefragmentation(
        AdminClient node, Duration timeout, ProgressListener progress, Consumer<Member> finished) {
    /**
     * The time for which one admin API request defragments. If the command is interrupted, the member therefore
     * continues for at most this long.
     */
    private static final Duration STEP = Duration.ofSeconds(5);

    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    /**
     * The result of defragmenting one member.
     *
     * @param error why defragmentation failed or is incomplete, or null on success
     */
    public record Member(
            String name,
            @Nullable Long bytesBefore,
            @Nullable Long bytesAfter,
            boolean complete,
            @Nullable String error) {}

    /** Defragments the members one at a time, with a pause between them. */
    public List<Member> ofAll(Duration between) throws InterruptedException {
        List<Member> done = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        boolean worked = false;
        while (true) {
            Optional<MemberStatus> next = next(seen);
            if (next.isEmpty()) {
                return done;
            }
            if (worked && next.get().state() != MemberState.DOWN) {
                pause(between);
                worked = false;
                next = next(seen); // the leader may have changed during the pause
                if (next.isEmpty()) {
                    return done;
                }
            }
            MemberStatus member = next.get();
            seen.add(member.id());
            if (member.state() == MemberState.DOWN) {
                done.add(report(new Member(member.name(), null, null, false, "skipped because the node is down")));
                continue;
            }
            try {
                done.add(of(member));
                worked = true;
            } catch (AgentException e) {
                // a member whose version lacks defragmentation did no work, so no pause is needed
                worked |= e.kind() != ErrorKind.VERSION_SKEW;
                done.add(report(new Member(member.name(), null, null, false, e.getMessage())));
            }
        }
    }

    /** Returns the next member to defragment. The current leader comes last. */
    private Optional<MemberStatus> next(Set<String> seen) {
        List<MemberStatus> left = node.clusterStatus(STEP_TIMEOUT).members().stream()
                .filter(member -> !seen.contains(member.id()))
                .toList();
        return left.stream()
                .filter(member -> !member.leader())
                .findFirst()
                .or(() -> left.stream().findFirst());
    }

    private void pause(Duration between) throws InterruptedException {
        for (long left = between.toSeconds(); left > 0; left--) {
            progress.inProgress(
                    "pause", "next node in " + left + " s", between.toSeconds() - left, between.toSeconds());
            TimeUnit.SECONDS.sleep(1);
        }
        progress.endLine();
    }

    /**
     * Defragments one member with a series of short admin API requests, until it is done or the timeout expires.
     *
     * @param member the member, or null for the node that the command is connected to
     */
    public Member of(@Nullable MemberStatus member) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        long before = -1;
        while (true) {
            long left = TimeUnit.NANOSECONDS.toSeconds(endNanos - System.nanoTime());
            DefragRequest request = new DefragRequest(
                    member == null ? null : member.id(), Math.max(1, Math.min(left, STEP.toSeconds())));
            DefragResult result = node.post(DefragRoute.PATH, request, DefragResult.class, STEP_TIMEOUT);
            before = before < 0 ? result.bytesBefore() : before;
            if (result.complete() || System.nanoTime() - endNanos >= 0) {
                String error = result.complete() ? null : "timed out before all unused space was reclaimed";
                return report(new Member(result.member(), before, result.bytesAfter(), result.complete(), error));
            }
            String sizes = Sizes.format(before) + ", now " + Sizes.format(result.bytesAfter());
            progress.inProgress(
                    result.member(),
                    "defragmenting " + result.member() + ": was " + sizes,
                    before - result.bytesAfter(),
                    before);
        }
    }

    private Member report(Member member) {
        finished.accept(member);
        return member;
    }
}
