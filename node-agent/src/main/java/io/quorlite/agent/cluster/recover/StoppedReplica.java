package io.quorlite.agent.cluster.recover;

import io.quorlite.agent.node.StopAdvice;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.LogPosition;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.internal.raft.history.LogHistory;
import io.quorlite.internal.salvage.Salvage;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.DirectoryHolder;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.progress.ProgressListener;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The data of a stopped node, from which a cluster can be recovered after the permanent loss of its quorum. */
public record StoppedReplica(DataFolder folder, LogPosition position, LogHistory history) {
    private static final int CALL_MILLIS = 3_000;

    /** @throws AgentException if the node is running */
    public static StoppedReplica in(DataFolder folder) throws IOException {
        requireStopped(folder.root());
        try {
            LogPosition position = QuorumLoss.inspect(folder.root());
            try (StoppedDirectory stopped = StoppedDirectory.open(folder.root())) {
                return new StoppedReplica(folder, position, stopped.history());
            }
        } catch (IOException | StorageException e) {
            if (ErrorTranslator.isCorruption(e)) {
                throw StopAdvice.corruption(folder, e);
            }
            throw e;
        }
    }

    /** Reads as much of a stopped node's position as its files allow. */
    public static StoppedReplica remainsIn(DataFolder folder) throws IOException {
        requireStopped(folder.root());
        return new StoppedReplica(folder, new Salvage(folder.root()).position(), LogHistory.NONE);
    }

    static void requireStopped(Path directory) throws IOException {
        if (DirectoryHolder.hasNode(new DataFolder(directory))) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "RUNS",
                    "The node in " + directory + " is still running.",
                    Advice.of("Stop it first: ", Step.of("stop").in(directory)));
        }
    }

    public LogEnd end() {
        return LogEnd.of(position, history);
    }

    public List<Member> otherMembers() {
        return position.members().stream()
                .filter(member -> member.id() != position.memberId())
                .toList();
    }

    /**
     * Refuses the recovery if another member of the old cluster is running. That member may be part of a working
     * quorum, or may have a longer Raft log; the operator must stop it and compare the logs first.
     *
     * @param members connects to a member's admin port as this node
     */
    public void requireOthersStopped(Function<PeerAddress, AdminClient> members, ProgressListener progress) {
        for (Member member : otherMembers()) {
            NodeStatus status = fetchStatus(member, members);
            if (status == null) {
                progress.done(member.name(), "not reachable");
            } else if (status.ready()) {
                throw new AgentException(
                        ErrorKind.REFUSED_UNSAFE,
                        "CLUSTER_WORKS",
                        "Refused: " + member.name()
                                + " is serving requests, so the cluster has quorum. Start this node; it catches up automatically.",
                        "");
            } else {
                throw running(member, member.name() + " is running, so its Raft log cannot be compared. Stop it");
            }
        }
    }

    private @Nullable NodeStatus fetchStatus(Member member, Function<PeerAddress, AdminClient> members) {
        if (!Files.exists(folder.pki().resolve("node.crt"))) {
            requireNotListening(member, "this node has no certificate for an admin port");
            return null;
        }
        NodeSettings settings = NodeSettings.of(
                Configuration.load(Map.of(), Map.of(), folder.config()), folder.root(), "", "quorlite-cluster");
        PeerAddress admin = new PeerAddress(
                member.peerAddress().host(), settings.listenAdmin().port());
        try {
            return members.apply(admin).nodeStatus(Duration.ofMillis(CALL_MILLIS));
        } catch (AgentException e) {
            if (e.kind() != ErrorKind.UNREACHABLE) { // the member responded, for example about an expired certificate
                throw listening(member, e.getMessage());
            }
            requireNotListening(member, e.getMessage());
            return null;
        }
    }

    /** Refuses the recovery if the Raft port of a member whose status is unknown accepts connections. */
    private static void requireNotListening(Member member, @Nullable String reason) {
        if (Peers.acceptsConnections(member.peerAddress(), CALL_MILLIS)) {
            throw listening(member, reason);
        }
    }

    private static AgentException listening(Member member, @Nullable String reason) {
        return running(
                member,
                "a process is listening at the address of " + member.name() + ", but its status cannot be queried: "
                        + reason + ". Stop that node");
    }

    private static AgentException running(Member member, String problem) {
        return new AgentException(
                ErrorKind.REFUSED_UNSAFE,
                "REPLICA_RUNS",
                "Refused: " + problem
                        + ", and pass its log position with --position (or its data directory with --compare).",
                Advice.of(
                        "To get the position: ",
                        Step.on(member.name(), "stop"),
                        "; ",
                        Step.on(member.name(), "recover inspect", "-o json")));
    }
}
