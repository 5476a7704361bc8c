package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.common.StatusTable;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.node.lifecycle.JoiningNode;
import io.quorlite.agent.node.lifecycle.OldData;
import io.quorlite.agent.support.progress.ExitHook;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.TextFile;
import io.quorlite.node.internal.runtime.DirectoryHolder;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.JoinAdmission;
import io.quorlite.node.internal.setup.NodeSetup;
import io.quorlite.node.internal.setup.StagingFolders;
import io.quorlite.node.internal.setup.StartAction;
import io.quorlite.node.internal.setup.StartIntent;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code join}: adds this host to the cluster that issued the join token. The command succeeds once the new node is a
 * committed member, has caught up, has a role (such as voter) and serves requests. Otherwise the join is rolled back.
 */
@Command(name = "join")
public final class JoinCommand extends AgentCommand {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** The values of {@code --wait}: how far the new node must have progressed before {@code join} returns. */
    enum Wait {
        READY,
        JOINED,
        NONE
    }

    @Mixin
    final ConfigOptions options = new ConfigOptions();

    /** The join token. The shell splits it into several arguments if it was pasted with spaces or line breaks. */
    @Parameters(
            arity = "0..*",
            paramLabel = "TOKEN",
            description = "The join token that add-node printed, or - to read it from standard input. Several"
                    + " arguments are concatenated into one token, in case pasting split it. Omit it with"
                    + " --token-file.")
    List<String> token = new ArrayList<>();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "Read the token from a file, or from standard input with -, to keep it out of the shell history.")
    @Nullable String tokenFile;

    @Option(
            names = "--wait",
            defaultValue = "ready",
            paramLabel = "LEVEL",
            description = "The state to wait for: ready (the node serves requests), joined (it has its role) or"
                    + " none (it has started) (default: ${DEFAULT-VALUE}).")
    Wait wait = Wait.READY;

    @Option(names = "--dry-run", description = "Check the token, this host and its directory; change nothing.")
    boolean dryRun;

    @Option(
            names = "--reset",
            description =
                    "Move the existing contents of the data directory aside after the cluster has admitted this node.")
    boolean reset;

    @Option(
            names = "--no-start",
            hidden = true,
            description = "Request admission to the cluster, but do not start the node.")
    boolean noStart;

    record Checked(String tokenId) {}

    record Started(String name) {}

    /**
     * The result of a completed join.
     *
     * @param arbiter true for an arbiter, and otherwise null
     * @param warnings null if there are none
     */
    record Result(
            String clusterId,
            String name,
            String id,
            String role,
            @Nullable Boolean arbiter,
            @Nullable List<Warning> warnings,
            boolean ha,
            int faultTolerance,
            String seconds) {}

    @Override
    public boolean createsNode() {
        return true;
    }

    @Override
    public ExitCode execute() throws Exception {
        long startNanos = System.nanoTime();
        JoinToken parsed = TokenText.parse(text());
        DataFolder folder = folder();
        ProgressLines progress = new ProgressLines(this);
        StartIntent intent = reset ? StartIntent.JOIN_RESET : StartIntent.JOIN;
        StartAction action = dryRun
                ? DirectoryStart.preview(folder, intent, parsed.clusterId())
                : DirectoryStart.prepare(folder, intent, parsed.clusterId());
        boolean replaces = reset && OldData.exists(folder, action);
        if (replaces && !dryRun && DirectoryHolder.hasNode(folder)) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "RUNS",
                    "A node is running in " + folder.root() + ".",
                    Advice.of("Stop it first: ", Step.of("stop").in(folder.root())));
        }

        // Existing data stays in place until the cluster has admitted this node.
        DataFolder staging = replaces ? StagingFolders.stagingFolder(folder) : folder;
        NodeSetup setup = InitCommand.checkedSetup(this, staging, options, progress);
        if (dryRun) {
            progress.say("Token " + parsed.id() + " is well formed; nothing was changed.");
            progress.lastStep("JoinCheck", new Checked(parsed.id().toString()));
            return ExitCode.OK;
        }
        Duration limit = timeout(LIMIT);
        long deadlineNanos = startNanos + limit.toNanos();
        Optional<JoinAdmission> admission = JoinAdmission.obtain(staging, setup, parsed, limit, progress);
        if (replaces) {
            Path aside = OldData.replace(folder, staging);
            progress.done("old data moved", "to " + aside);
            progress.say("  to restore the old data: " + suggest("reset", "--force") + ", then "
                    + OldData.undoCommand(folder, aside));
        }
        if (noStart) {
            return ExitCode.OK;
        }
        JoiningNode node =
                new JoiningNode(folder, AdminClients.asNode(folder), progress, deadlineNanos, !global.hasTimeout());
        node.start();
        if (wait == Wait.NONE) {
            progress.say(setup.name() + " has started and continues to join in the background; check the progress: "
                    + suggest("status"));
            progress.lastStep("JoinUnderWay", new Started(setup.name()));
            return ExitCode.OK;
        }

        ExitHook detached = new ExitHook(() -> sayDetached(progress, folder));
        try (detached) {
            JoiningNode.Joined joined = node.await(
                    wait == Wait.READY, admission.map(JoinAdmission::contact).orElse(null));
            report(progress, joined.cluster(), joined.self(), (joined.endNanos() - startNanos) / 1e9);
        }
        return ExitCode.OK;
    }

    private String text() throws IOException {
        String given = String.join("", token);
        if ("-".equals(tokenFile) || given.equals("-")) {
            return TextFile.decode("standard input", System.in.readAllBytes());
        }
        if (tokenFile != null) {
            return TextFile.read(Path.of(tokenFile));
        }
        if (given.isEmpty()) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    Advice.of(
                            "join requires a token or --token-file. To create a token: ",
                            Step.on("a member", "add-node")));
        }
        return given;
    }

    /** Tells the user that Ctrl-C has ended only the command, and that the node continues to join. */
    private void sayDetached(ProgressLines progress, DataFolder folder) {
        progress.endLine();
        err().println("The node continues to join in the background. Check the progress: " + suggest("status")
                + "; to wait for it again, repeat the join command");
        err().flush();
    }

    private void report(ProgressLines progress, ClusterStatus cluster, MemberStatus self, double seconds) {
        progress.done(
                "caught up, " + (self.isVoter() ? "promoted to voter" : "made a " + self.role())
                        + (self.isArbiter() ? " (arbiter)" : ""),
                "");
        String availability = cluster.ha()
                ? "HA: yes (tolerates " + cluster.faultTolerance()
                        + (cluster.faultTolerance() == 1 ? " failure)" : " failures)")
                : "HA: no (" + StatusTable.whyNotHighlyAvailable(cluster) + "). "
                        + StatusTable.availabilityAdvice(cluster, suggest("status"));
        progress.say(String.format(
                Locale.ROOT,
                "%s joined cluster %s in %.1f s.  %s",
                self.name(),
                LeafIdentity.shortId(cluster.clusterId()),
                seconds,
                availability));
        List<Warning> warnings = cluster.warnings().stream()
                .filter(warning -> warning.code().equals(Warning.ARBITER_HEAP))
                .toList();
        StatusTable.leaderPreference(cluster).lines().forEach(progress::say);
        warnings.forEach(warning -> progress.say("WARNING: " + warning.code() + ": " + warning.text()));
        progress.lastStep(
                "NewMember",
                new Result(
                        cluster.clusterId(),
                        self.name(),
                        self.id(),
                        self.role(),
                        self.isArbiter() ? true : null,
                        warnings.isEmpty() ? null : warnings,
                        cluster.ha(),
                        cluster.faultTolerance(),
                        String.format(Locale.ROOT, "%.1f", seconds)));
    }
}
