package io.quorlite.agent.cli;

import io.quorlite.agent.admin.AdminClient;
import io.quorlite.agent.admin.Endpoint;
import io.quorlite.agent.admin.NodeStatus;
import io.quorlite.agent.config.Configuration;
import io.quorlite.agent.config.DataFolder;
import io.quorlite.agent.config.TextFile;
import io.quorlite.agent.http.Json;
import io.quorlite.agent.node.Background;
import io.quorlite.agent.node.NodeSettings;
import io.quorlite.agent.pki.PkiDirectory;
import io.quorlite.agent.recover.Comparison;
import io.quorlite.agent.recover.LogReach;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import io.quorlite.datastore.LogPosition;
import io.quorlite.datastore.QuorumLoss;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code recover}: disaster recovery after the quorum has been lost permanently. */
@Command(
        name = "recover",
        description = "Makes a cluster of what is left when a majority of the voters is lost for good.",
        subcommands = {RecoverCommand.Inspect.class, RecoverCommand.ForceSingle.class})
final class RecoverCommand extends GroupCommand {
    private static final Duration CALL = Duration.ofSeconds(3);

    private static LogPosition position(AgentCommand command, Path directory) throws IOException {
        if (new Background(new DataFolder(directory)).process().isPresent()) {
            throw new Refusal(
                    ExitCode.CONFLICT,
                    "RUNS",
                    "The node in " + directory + " runs.",
                    "Stop it first: node-agent stop --data-dir " + directory);
        }
        return QuorumLoss.inspect(directory);
    }

    /** Returns whether anything accepts TCP connections at the address. */
    static boolean listens(PeerAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), Math.toIntExact(CALL.toMillis()));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Command(
            name = "inspect",
            description =
                    "Shows how far the log of this stopped node reaches; with -o json for force-single elsewhere.")
    static final class Inspect extends AgentCommand {
        @Override
        ExitCode execute() throws Exception {
            LogReach replica = LogReach.of(position(this, folder().root()));
            if (global.output.isMachine()) {
                Output.machine(out(), global.output, "Replica", replica);
            } else {
                out().print(table(List.of(replica)));
            }
            if (QuorumLoss.isKnownWrong(folder().root())) {
                err().println(doubt(replica)); // on stderr, so it is seen even if stdout is redirected
            }
            return ExitCode.OK;
        }
    }

    /** Returns the warning for a replica that is known to have diverged; see {@link QuorumLoss#isKnownWrong}. */
    private static String doubt(LogReach replica) {
        return "The data of " + replica.name()
                + " is known to be wrong: most members had something else, and it was not"
                + " replaced yet. Rather go on with another node whose log reaches as far.";
    }

    private static TextTable table(List<LogReach> replicas) {
        TextTable table = new TextTable("NODE", "TERM", "INDEX", "SURELY COMMITTED", "CLUSTER", "MEMBERS");
        for (LogReach replica : replicas) {
            table.row(
                    replica.name(),
                    String.valueOf(replica.lastTerm()),
                    String.valueOf(replica.lastIndex()),
                    replica.committedIndex() == 0 ? "not known" : "to " + replica.committedIndex(),
                    replica.clusterId(),
                    String.join(",", replica.members()));
        }
        return table;
    }

    @Command(
            name = "force-single",
            description = {
                "Makes this stopped node the only member of a new cluster with its data. The old cluster is to end: its"
                        + " other members are refused here and join again by token.",
                "Members that are left behind and reach this node when they start find out that their cluster is over,"
                        + " and stop. Those that do not reach it, run an older version or talk in plain text cannot know:"
                        + " a majority of them can go on as the old cluster and take writes that the new one never sees."
                        + " So reset each of them before it starts again; what to type there is printed at the end.",
                "Compare all replicas first: stop those that are left, and give their directories with --compare, or"
                        + " what 'recover inspect -o json' says there with --position."
            })
    static final class ForceSingle extends AgentCommand {
        private static final Duration LIMIT = Duration.ofSeconds(60);

        @Option(names = "--compare", paramLabel = "DIR", description = "The data directory of another stopped member.")
        List<Path> directories = new ArrayList<>();

        @Option(
                names = "--position",
                paramLabel = "FILE",
                description = "What recover inspect -o json said on another host.")
        List<Path> positions = new ArrayList<>();

        @Option(
                names = "--i-accept-data-loss",
                description = "Go on, knowing that what only the lost members have is lost.")
        boolean accepted;

        @Override
        ExitCode execute() throws Exception {
            DataFolder folder = folder();
            LogPosition position = position(this, folder.root());
            LogReach own = LogReach.of(position);
            List<LogReach> others = others();
            ProgressLines progress = new ProgressLines(this);
            requireNobodyRuns(folder, position, progress);
            Comparison.requireBest(own, others);
            List<LogReach> all = new ArrayList<>(List.of(own));
            all.addAll(others);
            progress.say(table(all).toString().stripTrailing());
            if (QuorumLoss.isKnownWrong(folder.root())) {
                progress.say(doubt(own));
            }
            progress.say(warning(own, Comparison.unseen(own, others)));
            if (!accepted) {
                throw new Refusal(
                        ExitCode.REFUSED_UNSAFE,
                        "NOT_ACCEPTED",
                        "Nothing was changed.",
                        "To go on: node-agent recover force-single --i-accept-data-loss" + global.forThisNode());
            }
            if (folder.isInitialised()) {
                new NodeStart(folder).requireOwner(); // check before changing anything
            }
            recover(folder, own, position, progress);
            return ExitCode.OK;
        }

        private List<LogReach> others() throws IOException {
            List<LogReach> others = new ArrayList<>();
            for (Path directory : directories) {
                others.add(LogReach.of(position(this, directory)));
            }
            for (Path file : positions) {
                others.add(Json.read(TextFile.read(file), LogReach.class));
            }
            return others;
        }

        /**
         * Refuses the recovery if another member is running. That member may still have a quorum or a longer log, and
         * both can be checked rather than guessed.
         */
        private void requireNobodyRuns(DataFolder folder, LogPosition position, ProgressLines progress) {
            for (Member member : position.members()) {
                if (member.id() != position.memberId()) {
                    NodeStatus status = ask(folder, member);
                    if (status == null) {
                        progress.done(member.name(), "not reachable");
                    } else if (status.ready()) {
                        throw new Refusal(
                                ExitCode.REFUSED_UNSAFE,
                                "CLUSTER_WORKS",
                                "Refused: " + member.name()
                                        + " serves, so the cluster has its quorum. Start this node: it"
                                        + " catches up by itself.",
                                "");
                    } else {
                        throw new Refusal(
                                ExitCode.REFUSED_UNSAFE,
                                "REPLICA_RUNS",
                                "Refused: " + member.name()
                                        + " runs, and its log cannot be compared while it does. Stop it,"
                                        + " and give what it has with --position (or --compare).",
                                "There: node-agent stop; node-agent recover inspect -o json");
                    }
                }
            }
        }

        private static @Nullable NodeStatus ask(DataFolder folder, Member member) {
            if (!Files.exists(folder.pki().resolve("node.crt"))) {
                return null; // a plaintext cluster has no admin port
            }
            NodeSettings settings = NodeSettings.of(
                    Configuration.load(Map.of(), Map.of(), folder.config()), folder.root(), "", "quorlite-cluster");
            PeerAddress admin = new PeerAddress(
                    member.peerAddress().host(), settings.listenAdmin().port());
            try {
                return new AdminClient(new Endpoint.Remote(admin), ClientCertificate.node(folder))
                        .get("/v1/node", NodeStatus.class, CALL);
            } catch (Refusal e) {
                requireSilent(member, e);
                return null;
            }
        }

        /**
         * Refuses the recovery unless the member is really down. A member that rejects this node, for example for an
         * expired certificate, is still running.
         */
        private static void requireSilent(Member member, Refusal answer) {
            if (answer.exitCode() != ExitCode.UNREACHABLE || listens(member.peerAddress())) {
                throw new Refusal(
                        ExitCode.REFUSED_UNSAFE,
                        "REPLICA_RUNS",
                        "Refused: something listens where " + member.name()
                                + " does, and cannot be asked what it has: " + answer.getMessage() + ". Stop it,"
                                + " and give what it has with --position (or --compare).",
                        "There: node-agent stop; node-agent recover inspect -o json");
            }
        }

        private static String warning(LogReach own, List<String> unseen) {
            String lost = unseen.isEmpty()
                    ? "All replicas were compared, and none reaches further than that of " + own.name() + "."
                    : "Not compared: " + String.join(", ", unseen)
                            + ". Writes that were acknowledged and are only there are lost.";
            return lost + "\n" + own.name() + " becomes the only member of a new cluster, with all " + own.lastIndex()
                    + " entries of its log." + unsure(own);
        }

        /**
         * Returns a note on log entries that are not known to be committed. After a crash, a member's stored commit
         * index lags behind the real one.
         */
        private static String unsure(LogReach own) {
            if (own.committedIndex() >= own.lastIndex()) {
                return "";
            }
            return " Of those "
                    + (own.committedIndex() == 0 ? "" : "after " + own.committedIndex() + " ")
                    + "it has no note whether the old cluster committed them, as is usual after a crash: writes that were"
                    + " acknowledged are among them, and at the very end there may be some that never were. All count as"
                    + " written.";
        }

        private void recover(DataFolder folder, LogReach own, LogPosition position, ProgressLines progress)
                throws Exception {
            long clusterId = Math.max(1, new SecureRandom().nextLong() >>> 1);
            QuorumLoss.forceNewGroup(folder.root(), clusterId);
            progress.done(
                    "new cluster", String.format(Locale.ROOT, "%016x", clusterId) + " (was " + own.clusterId() + ")");
            retireCertificates(folder, progress);
            List<Member> leftBehind = position.members().stream()
                    .filter(member -> member.id() != position.memberId())
                    .toList();
            progress.say(toEndTheOldCluster(leftBehind));
            if (folder.isInitialised()) {
                NodeStatus status = new NodeStart(folder).begin().awaitReady(true, timeout(LIMIT));
                progress.done("node " + own.name() + " started", "revision " + status.revision());
                progress.say("Add the others again: here, for each, node-agent add-node" + global.forThisNode()
                        + "; and there: node-agent join --reset <token>");
                progress.say("Clients over TCP need the new certificate in "
                        + folder.pki().resolve("client.crt"));
            }
            Map<String, Object> result = new LinkedHashMap<>();
            result.put("type", "result");
            result.put("clusterId", String.format(Locale.ROOT, "%016x", clusterId));
            result.put("oldClusterId", own.clusterId());
            result.put("name", own.name());
            result.put("leftBehind", leftBehind.stream().map(Member::name).toList());
            progress.result("Recovery", result);
        }

        /**
         * Returns the instructions for retiring the old members. They are printed before the node is started, because a
         * split brain is possible even if the start fails.
         */
        private static String toEndTheOldCluster(List<Member> leftBehind) {
            if (leftBehind.isEmpty()) {
                return "The old cluster had no other members.";
            }
            StringBuilder text =
                    new StringBuilder("The old cluster's other members must not run with their data again: a"
                            + " majority of them could go on without this node. Those that reach it notice and stop. To be sure,"
                            + " on each, before it starts (with its --data-dir, where it has one of its own):");
            for (Member member : leftBehind) {
                text.append("\n  ")
                        .append(member.name())
                        .append(" at ")
                        .append(member.peerAddress().host())
                        .append(":  node-agent stop; node-agent reset --yes");
            }
            return text.toString();
        }

        /**
         * Moves the certificates aside, because they name the old cluster. The CA is kept and issues new ones at the
         * next start.
         */
        private static void retireCertificates(DataFolder folder, ProgressLines progress) throws IOException {
            if (!Files.isDirectory(folder.pki())) {
                return;
            }
            Path aside = new PkiDirectory(folder.pki()).setAside();
            progress.done("certificates", "of the old cluster are in " + aside);
        }
    }
}
