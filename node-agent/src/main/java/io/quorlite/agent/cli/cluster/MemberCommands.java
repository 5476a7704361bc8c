package io.quorlite.agent.cli.cluster;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.MemberOperations.LeaderDomain;
import io.quorlite.node.internal.admin.routes.MemberOperations.LeaderResult;
import io.quorlite.node.internal.admin.routes.MemberOperations.MemberResult;
import io.quorlite.node.internal.admin.routes.MemberOperations.MoveLeaderRequest;
import io.quorlite.node.internal.admin.routes.MemberOperations.RoleRequest;
import io.quorlite.node.internal.admin.routes.MemberOperations.WeightRequest;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Json;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The cluster administration commands, such as {@code remove-node}, {@code promote}, {@code drain} and
 * {@code move-leader}. Any node accepts their requests and forwards them to the leader.
 */
public final class MemberCommands {
    private static final Duration LIMIT = Duration.ofSeconds(120);

    private MemberCommands() {}

    private abstract static class MemberCommand extends AgentCommand {
        MemberResult call(String method, String node, String path, @Nullable Record body) {
            return Json.read(
                    AdminClients.open(this).call(method, path(node) + path, body, timeout(LIMIT)), MemberResult.class);
        }

        static String path(String node) {
            return "/v1/members/" + URLEncoder.encode(node, StandardCharsets.UTF_8);
        }

        /** Returns {@code node} or, if it is null, the name of the node that the command is connected to. */
        String named(@Nullable String node) {
            return node != null
                    ? node
                    : AdminClients.open(this).nodeStatus(Duration.ofSeconds(10)).name();
        }

        void show(MemberResult result, String sentence) {
            if (global.output.isMachine()) {
                printResult("MemberChange", result);
            } else if (global.output != OutputForm.QUIET) {
                out().println(sentence);
            }
        }
    }

    @Command(name = "remove-node")
    public static final class RemoveNode extends MemberCommand {
        @Parameters(index = "0", paramLabel = "NODE", description = "The node's name or ID.")
        String node = "";

        @Option(names = "--force", description = "Proceed even if the cluster may lose quorum.")
        boolean force;

        @Override
        public ExitCode execute() {
            Confirmation.ask(this, "Permanently remove " + node + " from the cluster?");
            MemberResult result = call("DELETE", node, force ? "?force=true" : "", null);
            show(result, result.name() + " was removed from the cluster. Its data directory is kept.");
            return ExitCode.OK;
        }
    }

    @Command(name = "promote")
    public static final class Promote extends MemberCommand {
        @Parameters(index = "0", paramLabel = "NODE", description = "The node's name or ID.")
        String node = "";

        @Option(names = "--auto", description = "Unpin the node, so that the cluster assigns its role automatically.")
        boolean auto;

        @Override
        public ExitCode execute() {
            MemberResult result = call("POST", node, "/role", new RoleRequest(auto ? "auto" : "voter"));
            return changed(this, result, auto, "a voter");
        }
    }

    @Command(name = "demote")
    public static final class Demote extends MemberCommand {
        @Parameters(index = "0", paramLabel = "NODE", description = "The node's name or ID.")
        String node = "";

        @Option(
                names = "--to",
                defaultValue = "standby",
                paramLabel = "ROLE",
                description = "The new role: standby or spare (default: ${DEFAULT-VALUE}). Both replicate all data"
                        + " without voting.")
        String role = "standby";

        @Option(names = "--auto", description = "Unpin the node, so that the cluster assigns its role automatically.")
        boolean auto;

        @Override
        public ExitCode execute() {
            MemberResult result = call("POST", node, "/role", new RoleRequest(auto ? "auto" : role));
            return changed(this, result, auto, "a " + role);
        }
    }

    private static ExitCode changed(MemberCommand command, MemberResult result, boolean auto, String role) {
        if (result.state().equals("pending")) {
            throw new AgentException(
                    ErrorKind.TIMEOUT,
                    "PENDING",
                    "The role change is pending: " + result.name() + " becomes " + role + " as soon as that is safe.",
                    Advice.of("Check the progress: ", Step.of("status")));
        }
        command.show(
                result,
                auto
                        ? result.name() + " is unpinned; the cluster assigns its role automatically"
                        : result.name() + " is now " + role
                                + " and is pinned to that role. To unpin it: " + command.suggest("promote") + " --auto "
                                + result.name());
        return ExitCode.OK;
    }

    @Command(name = "move-leader")
    public static final class MoveLeader extends MemberCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "NODE",
                description =
                        "The new leader (default: the most suitable voter). A transfer out of the leader domain stays in effect for ten minutes.")
        @Nullable String node;

        @Option(
                names = "--domain",
                paramLabel = "NAME",
                description = "From now on, keep the leader in this failure domain whenever a voter there is healthy.")
        @Nullable String domain;

        @Option(names = "--any-domain", description = "Undo --domain.")
        boolean anyDomain;

        private ExitCode setDomain(String name) {
            String reply =
                    AdminClients.open(this).call("POST", "/v1/leader/domain", new LeaderDomain(name), timeout(LIMIT));
            if (global.output.isMachine()) {
                Output.reply(out(), global.output, "LeaderDomain", reply);
            } else if (global.output != OutputForm.QUIET) {
                out().println(
                                name.isEmpty()
                                        ? "The leader may be in any failure domain."
                                        : "The leader domain is " + name
                                                + ". A voter there takes over after it has been healthy for 10 s.");
            }
            return ExitCode.OK;
        }

        @Override
        public ExitCode execute() {
            if ((node == null ? 0 : 1) + (domain == null ? 0 : 1) + (anyDomain ? 1 : 0) > 1) {
                throw new AgentException(ErrorKind.USAGE, "give only one of NODE, --domain and --any-domain");
            }
            if (domain != null || anyDomain) {
                return setDomain(domain == null ? "" : domain);
            }
            AdminClient client = AdminClients.open(this);
            MoveLeaderRequest body = new MoveLeaderRequest(node);
            LeaderResult moved = client.post("/v1/leader", body, LeaderResult.class, timeout(LIMIT));
            if (global.output.isMachine()) {
                printResult("LeaderChange", moved);
            } else if (global.output == OutputForm.QUIET) {
                out().println(moved.leader());
            } else {
                out().println(
                                moved.from().equals(moved.leader())
                                        ? moved.leader() + " is already the leader"
                                        : "Transferred leadership from " + moved.from() + " to " + moved.leader());
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "drain")
    public static final class Drain extends MemberCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "NODE",
                description = "The node's name or ID (default: this node).")
        @Nullable String node;

        @Option(names = "--force", description = "Proceed even if the cluster may lose quorum.")
        boolean force;

        @Override
        public ExitCode execute() {
            MemberResult result = call("POST", named(node), "/drain" + (force ? "?force=true" : ""), null);
            show(
                    result,
                    result.state().equals("drained")
                            ? result.name() + " is drained: it is neither leader nor voter. Undo: " + suggest("undrain")
                                    + " " + result.name()
                            : result.name()
                                    + " is draining: it stops being leader or voter as soon as that is safe. Check the"
                                    + " progress: " + suggest("status"));
            return ExitCode.OK;
        }
    }

    @Command(name = "undrain")
    public static final class Undrain extends MemberCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "NODE",
                description = "The node's name or ID (default: this node).")
        @Nullable String node;

        @Override
        public ExitCode execute() {
            MemberResult result = call("POST", named(node), "/undrain", null);
            show(result, result.name() + " is no longer drained and can become a voter again");
            return ExitCode.OK;
        }
    }

    @Command(name = "weight")
    public static final class Weight extends MemberCommand {
        @Parameters(index = "0", paramLabel = "NODE", description = "The node's name or ID.")
        String node = "";

        @Parameters(
                index = "1",
                paramLabel = "N",
                description = "The weight, an integer; a lower weight is preferred"
                        + " for a role. Every node starts with 0.")
        int weight;

        @Override
        public ExitCode execute() {
            MemberResult result = call("POST", node, "/weight", new WeightRequest(weight));
            show(result, result.name() + " has weight " + weight);
            return ExitCode.OK;
        }
    }
}
