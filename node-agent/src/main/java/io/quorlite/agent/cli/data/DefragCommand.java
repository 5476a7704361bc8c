package io.quorlite.agent.cli.data;

import io.quorlite.agent.admin.api.ClusterStatus;
import io.quorlite.agent.admin.api.MemberStatus;
import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.admin.routes.DefragRoute;
import io.quorlite.agent.admin.routes.DefragRoute.DefragRequest;
import io.quorlite.agent.admin.routes.DefragRoute.DefragResult;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.host.config.DurationText;
import io.quorlite.agent.host.config.Sizes;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.agent.support.http.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code defrag}: returns unused database space to the file system. */
@Command(name = "defrag")
public final class DefragCommand extends AgentCommand {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /**
     * The time for which one admin API request defragments. If the command is interrupted, the member therefore
     * continues for at most this long.
     */
    private static final Duration STEP = Duration.ofSeconds(5);

    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    @Option(names = "--cluster", description = "Defragment all nodes one at a time, the leader last.")
    boolean cluster;

    @Option(
            names = "--pause",
            paramLabel = "TIME",
            defaultValue = "60s",
            description = "With --cluster: the time to wait between nodes (default: ${DEFAULT-VALUE}).")
    String pause = "60s";

    /**
     * The result of defragmenting one member.
     *
     * @param error why defragmentation failed or is incomplete, or null on success
     */
    record Member(
            String name,
            @Nullable Long bytesBefore,
            @Nullable Long bytesAfter,
            boolean complete,
            @Nullable String error) {}

    record Result(boolean complete, List<Member> members) {}

    @Override
    public ExitCode execute() throws InterruptedException {
        Duration between = DurationText.parse("--pause", pause, "s");
        AdminClient node = AdminClients.open(this);
        ProgressLines progress = new ProgressLines(this);
        List<Member> members =
                cluster ? defragmentAll(node, progress, between) : List.of(defragmentMember(node, null, progress));
        boolean complete = members.stream().allMatch(Member::complete);
        progress.result("Defragmentation", new Result(complete, members));
        if (!complete) {
            progress.say(hint("Defragmentation is incomplete. Run the command again to resume. To see which nodes are"
                    + " down: node-agent status"));
        }
        return complete ? ExitCode.OK : ExitCode.DEGRADED;
    }

    private List<Member> defragmentAll(AdminClient node, ProgressLines progress, Duration between)
            throws InterruptedException {
        List<Member> done = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        boolean worked = false;
        while (true) {
            Optional<MemberStatus> next = next(node, seen);
            if (next.isEmpty()) {
                return done;
            }
            if (worked && !next.get().state().equals("down")) {
                pause(between, progress);
                worked = false;
                next = next(node, seen); // the leader may have changed during the pause
                if (next.isEmpty()) {
                    return done;
                }
            }
            MemberStatus member = next.get();
            seen.add(member.id());
            if (member.state().equals("down")) {
                done.add(report(
                        new Member(member.name(), null, null, false, "skipped because the node is down"), progress));
                continue;
            }
            try {
                done.add(defragmentMember(node, member, progress));
                worked = true;
            } catch (AgentException e) {
                // a member whose version lacks defragmentation did no work, so no pause is needed
                worked |= e.exitCode() != ExitCode.VERSION_SKEW;
                done.add(report(new Member(member.name(), null, null, false, e.getMessage()), progress));
            }
        }
    }

    /** Returns the next member to defragment. The current leader comes last. */
    private static Optional<MemberStatus> next(AdminClient node, Set<String> seen) {
        List<MemberStatus> left = node.get("/v1/status", ClusterStatus.class, STEP_TIMEOUT).members().stream()
                .filter(member -> !seen.contains(member.id()))
                .toList();
        return left.stream()
                .filter(member -> !member.leader())
                .findFirst()
                .or(() -> left.stream().findFirst());
    }

    private static void pause(Duration between, ProgressLines progress) throws InterruptedException {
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
    private Member defragmentMember(AdminClient node, @Nullable MemberStatus member, ProgressLines progress) {
        long endNanos = System.nanoTime() + timeout(LIMIT).toNanos();
        long before = -1;
        while (true) {
            long left = TimeUnit.NANOSECONDS.toSeconds(endNanos - System.nanoTime());
            DefragRequest request = new DefragRequest(
                    member == null ? null : member.id(), Math.max(1, Math.min(left, STEP.toSeconds())));
            DefragResult result =
                    Json.read(node.call("POST", DefragRoute.PATH, request, STEP_TIMEOUT), DefragResult.class);
            before = before < 0 ? result.bytesBefore() : before;
            if (result.complete() || System.nanoTime() - endNanos >= 0) {
                String error = result.complete() ? null : "timed out before all unused space was reclaimed";
                return report(
                        new Member(result.member(), before, result.bytesAfter(), result.complete(), error), progress);
            }
            String sizes = Sizes.format(before) + ", now " + Sizes.format(result.bytesAfter());
            progress.inProgress(
                    result.member(),
                    "defragmenting " + result.member() + ": was " + sizes,
                    before - result.bytesAfter(),
                    before);
        }
    }

    private Member report(Member member, ProgressLines progress) {
        String sizes = member.bytesBefore() == null || member.bytesAfter() == null
                ? ""
                : Sizes.format(member.bytesBefore()) + " before, " + Sizes.format(member.bytesAfter()) + " now";
        if (member.error() != null) {
            progress.say(member.name() + ": " + (sizes.isEmpty() ? "" : sizes + "; ") + member.error());
        } else if (!global.output.isMachine()) {
            progress.done(member.name(), sizes);
        }
        return member;
    }
}
