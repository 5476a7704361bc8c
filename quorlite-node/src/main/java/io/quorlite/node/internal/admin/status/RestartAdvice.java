package io.quorlite.node.internal.admin.status;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.ClusterStatus.Quorum;
import io.quorlite.node.internal.admin.api.MemberState;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.status.ClusterSummary.KnownMember;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The advice for nodes that are down. Starting them comes first, because only that step loses nothing. Does no I/O. */
final class RestartAdvice {
    private final Map<String, String> directories = new HashMap<>();

    private final List<NodeStatus> statuses;

    RestartAdvice(List<KnownMember> known, List<NodeStatus> statuses) {
        this.statuses = statuses;
        for (KnownMember one : known) {
            NodeRecord published = one.nodeRecord();
            if (published != null && published.directory() != null) {
                directories.put(one.member().name(), published.directory());
            }
        }
    }

    /** Returns the message for a cluster that has a quorum without the named nodes. */
    CharSequence nodesDown(List<String> down, Quorum quorum) {
        int spare = quorum.healthy() - quorum.needed();
        String names = String.join(", ", down);
        String consequence = quorum.healthy() == quorum.voters()
                ? names + (down.size() == 1 ? " is" : " are") + " down; all voters are up."
                : spare == 0
                        ? "losing one more node stops writes."
                        : "losing " + (spare + 1) + " more voters stops writes.";
        return Advice.of(
                consequence + " Start " + names,
                startCommands(down),
                ". Only if " + down.get(0) + " is permanently lost, remove and replace it: ",
                Step.of("remove-node", Step.quoted(down.get(0))));
    }

    /**
     * Returns the message for a cluster without a leader.
     *
     * @param cause a partial failure that may prevent an election, or null
     */
    CharSequence noLeader(List<MemberStatus> members, Quorum quorum, @Nullable String cause) {
        List<MemberStatus> voters =
                members.stream().filter(member -> !member.learner()).toList();
        String reachable = voters.stream()
                .filter(member -> member.state() != MemberState.DOWN)
                .map(MemberStatus::name)
                .collect(Collectors.joining(", "));
        String unreachable = voters.stream()
                .filter(member -> member.state() == MemberState.DOWN)
                .map(member -> member.name() + " (" + member.message().replace("not reachable: ", "") + ")")
                .collect(Collectors.joining(", "));
        List<String> down = voters.stream()
                .filter(member -> member.state() == MemberState.DOWN)
                .map(MemberStatus::name)
                .toList();
        return Advice.of(
                ClusterStatus.NO_LEADER + ": " + quorum.healthy() + " of " + quorum.voters() + " voters reachable"
                        + (reachable.isEmpty() ? "" : " (" + reachable + ")") + "."
                        + (!unreachable.isEmpty()
                                ? " Not reachable: " + unreachable + "."
                                : cause == null ? " An election is in progress." : ""),
                forgottenWrites(voters, quorum),
                quorum.holds()
                        ? ""
                        : Advice.of(
                                " Start or reconnect them",
                                startCommands(down),
                                ".",
                                quorum.healthy() == 1
                                        ? Advice.of(
                                                " If their addresses have changed, see: ",
                                                Step.of("help", "recover set-addresses"),
                                                ".")
                                        : "",
                                " Only if they are permanently lost, see: ",
                                Step.of("help", "recover")),
                (cause == null ? "" : " " + cause + "."));
    }

    /**
     * Returns why the other voters wait for a voter that has applied entries which a quorum lacks, or an empty string
     * if there is no such voter. Raft rules that state out, unless disks were rolled back.
     */
    private CharSequence forgottenWrites(List<MemberStatus> voters, Quorum quorum) {
        List<NodeStatus> responding = statuses.stream()
                .filter(status -> voters.stream().anyMatch(voter -> voter.id().equals(status.id())))
                .toList();
        for (NodeStatus ahead : responding) {
            long lacking = responding.stream()
                    .filter(other ->
                            other.position().lastIndex() < ahead.position().appliedIndex())
                    .count();
            if (lacking >= quorum.needed()) {
                return Advice.of(
                        " " + ahead.name() + " has committed writes that a quorum has lost, probably in a rollback of"
                                + " disks, so the others wait for " + ahead.name()
                                + " to lead. If it cannot, stop the others"
                                + " first, because they would continue without those writes. Then run: ",
                        Step.on(ahead.name(), "recover"));
            }
        }
        return "";
    }

    /** Returns a colon and the commands that start the nodes, or an empty string if no node has such a command. */
    private CharSequence startCommands(List<String> names) {
        Advice commands = Advice.of();
        for (String name : names) {
            String directory = directories.get(name);
            if (directory != null) {
                commands = Advice.of(
                        commands,
                        commands.isEmpty() ? ": " : "; ",
                        Step.on(name, "start").in(Path.of(directory)));
            }
        }
        return commands;
    }
}
