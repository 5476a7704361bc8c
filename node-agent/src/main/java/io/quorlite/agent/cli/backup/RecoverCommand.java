package io.quorlite.agent.cli.backup;

import io.quorlite.agent.admin.api.NodeStatus;
import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.admin.client.Endpoint;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ClientCertificate;
import io.quorlite.agent.cli.common.GroupCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.lifecycle.NodeStart;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.cluster.pki.PkiDirectory;
import io.quorlite.agent.cluster.recover.LogEnd;
import io.quorlite.agent.cluster.recover.ReplicaComparison;
import io.quorlite.agent.data.backup.continuous.SharedSettings;
import io.quorlite.agent.host.config.Configuration;
import io.quorlite.agent.host.config.DataFolder;
import io.quorlite.agent.host.config.SettingKey;
import io.quorlite.agent.host.config.TextFile;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.agent.node.NodeSettings;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.agent.support.error.Suggestion;
import io.quorlite.agent.support.http.Json;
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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code recover}: disaster recovery after the quorum has been lost permanently, or all addresses have changed. */
@Command(
        name = "recover",
        subcommands = {
            RecoverCommand.Inspect.class,
            RecoverCommand.ForceSingle.class,
            SetAddressesCommand.class,
            ToEtcdCommand.class
        })
public final class RecoverCommand extends GroupCommand {
    private static final Duration CALL = Duration.ofSeconds(3);

    private static LogPosition position(Path directory) throws IOException {
        requireStopped(directory);
        return QuorumLoss.inspect(directory);
    }

    static void requireStopped(Path directory) throws IOException {
        if (new BackgroundProcess(new DataFolder(directory)).process().isPresent()) {
            throw new AgentException(
                    ExitCode.CONFLICT,
                    "RUNS",
                    "The node in " + directory + " is still running.",
                    "Stop it first: node-agent stop --data-dir " + directory);
        }
    }

    /** Returns whether anything accepts TCP connections at the address. */
    public static boolean listens(PeerAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), Math.toIntExact(CALL.toMillis()));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Command(name = "inspect")
    static final class Inspect extends AgentCommand {
        @Override
        public ExitCode execute() throws Exception {
            LogEnd replica = LogEnd.of(position(folder().root()));
            if (global.output.isMachine()) {
                Output.machine(out(), global.output, "Replica", replica);
            } else {
                out().print(table(List.of(replica)));
            }
            if (QuorumLoss.isKnownWrong(folder().root())) {
                err().println(divergenceWarning(replica)); // on stderr, so it is seen even if stdout is redirected
            }
            return ExitCode.OK;
        }
    }

    /**
     * Returns the warning that a node's data has diverged from the other members' data and has not been repaired; see
     * {@link QuorumLoss#isKnownWrong}.
     */
    private static String divergenceWarning(LogEnd replica) {
        return "The data of " + replica.name()
                + " has diverged from the majority and has not been repaired yet. Prefer to recover from"
                + " another node whose Raft log is equally up to date.";
    }

    private static TextTable table(List<LogEnd> replicas) {
        TextTable table = new TextTable("NODE", "TERM", "INDEX", "KNOWN COMMITTED", "CLUSTER", "MEMBERS");
        for (LogEnd replica : replicas) {
            table.row(
                    replica.name(),
                    String.valueOf(replica.lastTerm()),
                    String.valueOf(replica.lastIndex()),
                    replica.committedIndex() == 0 ? "unknown" : "up to " + replica.committedIndex(),
                    replica.clusterId(),
                    String.join(",", replica.members()));
        }
        return table;
    }

    @Command(name = "force-single")
    static final class ForceSingle extends AgentCommand {
        private static final Duration LIMIT = Duration.ofSeconds(60);

        @Option(names = "--compare", paramLabel = "DIR", description = "The data directory of another stopped member.")
        List<Path> directories = new ArrayList<>();

        @Option(
                names = "--position",
                paramLabel = "FILE",
                description = "A file with the output of 'recover inspect -o json' from another host.")
        List<Path> positions = new ArrayList<>();

        @Option(
                names = "--i-accept-data-loss",
                description = "Confirm that writes stored only on the lost members are discarded.")
        boolean accepted;

        record Result(String clusterId, String oldClusterId, String name, List<String> leftBehind) {}

        @Override
        public ExitCode execute() throws Exception {
            DataFolder folder = folder();
            LogPosition position = position(folder.root());
            LogEnd own = LogEnd.of(position);
            List<LogEnd> others = others();
            ProgressLines progress = new ProgressLines(this);
            requireOthersStopped(folder, position, progress);
            ReplicaComparison.requireMostUpToDate(own, others);
            List<LogEnd> all = new ArrayList<>(List.of(own));
            all.addAll(others);
            progress.say(table(all).toString().stripTrailing());
            if (QuorumLoss.isKnownWrong(folder.root())) {
                progress.say(divergenceWarning(own));
            }
            progress.say(warning(own, ReplicaComparison.uninspected(own, others)));
            if (!accepted) {
                throw new AgentException(
                        ExitCode.REFUSED_UNSAFE,
                        "NOT_ACCEPTED",
                        "Nothing was changed.",
                        "To proceed: node-agent recover force-single --i-accept-data-loss" + global.dataDirOption());
            }
            if (folder.isInitialised()) {
                // check first, so that nothing is changed if this user cannot start the node afterwards
                new NodeStart(folder).requireOwner();
            }
            recover(folder, own, position, progress);
            return ExitCode.OK;
        }

        private List<LogEnd> others() throws IOException {
            List<LogEnd> others = new ArrayList<>();
            for (Path directory : directories) {
                others.add(LogEnd.of(position(directory)));
            }
            for (Path file : positions) {
                others.add(Json.read(TextFile.read(file), LogEnd.class));
            }
            return others;
        }

        /**
         * Refuses the recovery if another member of the old cluster is running. That member may be part of a working
         * quorum, or may have a longer Raft log; the operator must stop it and compare the logs first.
         */
        private void requireOthersStopped(DataFolder folder, LogPosition position, ProgressLines progress) {
            for (Member member : position.members()) {
                if (member.id() != position.memberId()) {
                    NodeStatus status = fetchStatus(folder, member);
                    if (status == null) {
                        progress.done(member.name(), "not reachable");
                    } else if (status.ready()) {
                        throw new AgentException(
                                ExitCode.REFUSED_UNSAFE,
                                "CLUSTER_WORKS",
                                "Refused: " + member.name()
                                        + " is serving requests, so the cluster has quorum. Start this node; it catches up automatically.",
                                "");
                    } else {
                        throw new AgentException(
                                ExitCode.REFUSED_UNSAFE,
                                "REPLICA_RUNS",
                                "Refused: " + member.name()
                                        + " is running, so its Raft log cannot be compared. Stop it, and pass its log position with"
                                        + " --position (or its data directory with --compare).",
                                "To get the position: " + Suggestion.on(member.name(), "stop") + "; "
                                        + Suggestion.on(member.name(), "recover inspect -o json"));
                    }
                }
            }
        }

        private static @Nullable NodeStatus fetchStatus(DataFolder folder, Member member) {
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
            } catch (AgentException e) {
                requireDown(member, e);
                return null;
            }
        }

        /**
         * Refuses the recovery if a member whose status request failed may still be running: it responded with an
         * error, for example about an expired certificate, or its Raft port accepts connections.
         */
        private static void requireDown(Member member, AgentException error) {
            if (error.exitCode() != ExitCode.UNREACHABLE || listens(member.peerAddress())) {
                throw new AgentException(
                        ExitCode.REFUSED_UNSAFE,
                        "REPLICA_RUNS",
                        "Refused: a process is listening at the address of " + member.name()
                                + ", but its status cannot be queried: " + error.getMessage()
                                + ". Stop that node, and pass its log position with --position (or its data directory with"
                                + " --compare).",
                        "To get the position: " + Suggestion.on(member.name(), "stop") + "; "
                                + Suggestion.on(member.name(), "recover inspect -o json"));
            }
        }

        private static String warning(LogEnd own, List<String> notCompared) {
            String lost = notCompared.isEmpty()
                    ? "All replicas were compared, and none is more up to date than " + own.name() + "."
                    : "Not compared: " + String.join(", ", notCompared)
                            + ". Acknowledged writes that exist only on those nodes will be lost.";
            return lost + "\n" + own.name() + " becomes the only member of a new cluster, with all " + own.lastIndex()
                    + " entries of its Raft log." + uncommittedNote(own);
        }

        /**
         * Returns a message for the operator about Raft log entries that are not known to be committed, or an empty
         * string if there are none. Such entries are normal after a crash, because the stored commit index lags behind
         * the real one.
         */
        private static String uncommittedNote(LogEnd own) {
            if (own.committedIndex() >= own.lastIndex()) {
                return "";
            }
            return " The entries " + (own.committedIndex() == 0 ? "" : "after index " + own.committedIndex() + " ")
                    + "are not known to be committed, as is usual after a crash. They include acknowledged"
                    + " writes, and the last few may be writes that were never acknowledged. All are treated as"
                    + " committed.";
        }

        private void recover(DataFolder folder, LogEnd own, LogPosition position, ProgressLines progress)
                throws Exception {
            long clusterId = Math.max(1, new SecureRandom().nextLong() >>> 1);
            QuorumLoss.forceNewGroup(folder.root(), clusterId);
            progress.done(
                    "new cluster", String.format(Locale.ROOT, "%016x", clusterId) + " (was " + own.clusterId() + ")");
            retireCertificates(folder, progress);
            List<Member> leftBehind = position.members().stream()
                    .filter(member -> member.id() != position.memberId())
                    .toList();
            progress.say(hint(retirementInstructions(leftBehind)));
            String target = SharedSettings.lastKnown(folder).text(SettingKey.BACKUP_CONTINUOUS_TARGET);
            if (!target.isEmpty()) {
                progress.say(hint("The continuous backup in " + target
                        + " continues as a new timeline. The old one may have later changes of the"
                        + " other members: node-agent backup list " + target + global.dataDirOption()));
            }
            if (folder.isInitialised()) {
                NodeStatus status = new NodeStart(folder).begin().awaitReady(true, timeout(LIMIT));
                progress.done("node " + own.name() + " started", "revision " + status.revision());
                progress.say(hint("To add each other node again, run here: node-agent add-node" + global.dataDirOption()
                        + "; then: " + Suggestion.on("that node", "join --reset <token>")));
                progress.say("Clients over TCP need the new certificate in "
                        + folder.pki().resolve("client.crt"));
            } else {
                progress.say(
                        own.name() + " is stopped. Start it with its usual command. Then add the other members again,"
                                + " with empty data directories.");
            }
            progress.lastStep(
                    "Recovery",
                    new Result(
                            String.format(Locale.ROOT, "%016x", clusterId),
                            own.clusterId(),
                            own.name(),
                            leftBehind.stream().map(Member::name).toList()));
        }

        /**
         * Returns the instructions for stopping and resetting the old cluster's other members. The caller prints the
         * instructions before it starts the recovered node, so that the operator sees them even if the start fails. The
         * other members could cause a split brain in either case.
         */
        private static String retirementInstructions(List<Member> leftBehind) {
            if (leftBehind.isEmpty()) {
                return "The old cluster had no other members.";
            }
            StringBuilder text = new StringBuilder(
                    "The old cluster's other members must not start with their old data: a quorum of them"
                            + " could continue without this node (split brain). Members that reach this node detect the"
                            + " recovery and stop. To be safe, run these commands on each host before its node starts"
                            + " (add --data-dir if it is not the default):");
            for (Member member : leftBehind) {
                text.append("\n  ")
                        .append(Suggestion.on(
                                member.name() + " at " + member.peerAddress().host(), "stop"))
                        .append("; ")
                        .append(Suggestion.on(member.name(), "reset --yes"));
            }
            return text.toString();
        }

        /**
         * Moves the node's certificates aside, because they contain the old cluster's ID. The CA is kept and issues new
         * certificates at the node's next start.
         */
        private static void retireCertificates(DataFolder folder, ProgressLines progress) throws IOException {
            if (!Files.isDirectory(folder.pki())) {
                return;
            }
            Path aside = new PkiDirectory(folder.pki()).setAside();
            progress.done("certificates", "moved the old cluster's certificates to " + aside);
        }
    }
}
