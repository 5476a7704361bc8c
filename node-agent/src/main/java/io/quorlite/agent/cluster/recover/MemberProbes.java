package io.quorlite.agent.cluster.recover;

import io.quorlite.agent.cluster.recover.RecoverySurvey.Replica;
import io.quorlite.agent.cluster.recover.RecoverySurvey.State;
import io.quorlite.backup.Backup;
import io.quorlite.internal.auth.AccessState;
import io.quorlite.internal.backup.BackupLineage;
import io.quorlite.internal.backup.StoredAccess;
import io.quorlite.internal.storage.directory.DirectoryInUseException;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.DirectoryHolder;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.setup.DirectoryState;
import io.quorlite.node.internal.setup.DirectorySurvey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the condition of the local node and of its peers for a {@link RecoverySurvey}. Changes nothing. */
public final class MemberProbes {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private MemberProbes() {}

    public static Replica local(DataFolder folder) throws IOException {
        folder.requireAccess();
        try {
            return running(AdminClient.local(folder).nodeStatus(TIMEOUT));
        } catch (AgentException e) {
            return DirectoryHolder.hasNode(folder)
                    ? withoutLog(folder, State.RUNNING, e.getMessage())
                    : stopped(folder);
        }
    }

    /**
     * Returns the test whether a backup file is proven to be from another history than the local node's. The test
     * accepts nothing unless that node is stopped and the only member, because a member with peers may merely lag.
     */
    public static Predicate<Backup> divergedBackups(DataFolder folder, Replica local, List<Replica> peers) {
        if (local.state() != State.STOPPED || !peers.isEmpty()) {
            return backup -> false;
        }
        try {
            AccessState stored = StoredAccess.ofStopped(folder.root());
            BackupLineage lineage = BackupLineage.of(stored.records().stream()
                    .filter(record -> record.name().equals(BackupLineage.RECORD))
                    .findFirst());
            return backup -> backup.clusterId() == stored.clusterId() && lineage.hasDivergedFrom(backup);
        } catch (IOException | StorageException unreadable) {
            return backup -> false; // the advice then calls the relation unknown
        }
    }

    /**
     * Returns a serving local node's warnings about backups with writes that its cluster may lack. If the node does not
     * respond, the error takes their place, because there may be such a backup.
     */
    public static List<String> historyWarnings(DataFolder folder, Replica local) {
        if (local.state() != State.SERVING) {
            return List.of();
        }
        try {
            return AdminClient.local(folder).clusterStatus(TIMEOUT.multipliedBy(3)).warnings().stream()
                    .filter(warning -> List.of(Warning.BACKUP_DIVERGED, Warning.CONTINUOUS_FORK)
                            .contains(warning.code()))
                    .map(Warning::text)
                    .toList();
        } catch (AgentException e) {
            return List.of(ErrorTranslator.describe(e));
        }
    }

    private static Replica stopped(DataFolder folder) throws IOException {
        DirectorySurvey directory = DirectorySurvey.of(folder);
        DirectoryState state = directory.state();
        if (directory.isRemoved() || DirectorySurvey.isOfReplacedCluster(folder)) {
            return withoutLog(folder, State.REMOVED, "");
        }
        if (directory.pending() == null && state instanceof DirectoryState.Unused) {
            return withoutLog(folder, State.NO_NODE, "");
        }
        if (directory.pending() == null && state instanceof DirectoryState.Lost lost) {
            return withoutLog(folder, lost.remains() ? State.CORRUPT : State.LOST, "");
        }
        if (directory.pending() != null || !(state instanceof DirectoryState.Stored)) {
            return withoutLog(folder, State.UNFINISHED, "");
        }
        try {
            return stopped(StoppedReplica.in(folder).end());
        } catch (DirectoryInUseException e) {
            return withoutLog(folder, State.RUNNING, e.getMessage());
        } catch (AgentException e) {
            if (e.kind() != ErrorKind.CORRUPTION) {
                throw e;
            }
            return withoutLog(folder, State.CORRUPT, "");
        } catch (IOException e) {
            boolean denied = e instanceof FileSystemException && !(e instanceof NoSuchFileException);
            return withoutLog(folder, denied ? State.UNREADABLE : State.CORRUPT, ErrorTranslator.describe(e));
        }
    }

    private static Replica stopped(LogEnd log) {
        return new Replica(
                log.name(),
                State.STOPPED,
                log.clusterId(),
                "term " + log.lastTerm() + ", index " + log.lastIndex(),
                log);
    }

    private static Replica running(NodeStatus status) {
        return new Replica(
                status.name(),
                status.ready() ? State.SERVING : State.RUNNING,
                status.clusterId(),
                "revision " + status.revision(),
                null);
    }

    private static Replica withoutLog(DataFolder folder, State state, @Nullable String detail) throws IOException {
        String name;
        try {
            name = IdentityFile.memberName(folder.root()).orElse("this node");
        } catch (IOException corrupt) {
            name = "this node";
        }
        return new Replica(name, state, Peers.read(folder).clusterId(), detail == null ? "" : detail, null);
    }

    /**
     * Queries the other members that the local node knows.
     *
     * @param compared the logs of stopped members that the operator has supplied
     * @param clients connects to a member's admin port as the local node
     * @throws AgentException if a compared log belongs to another cluster
     */
    public static List<Replica> peers(
            DataFolder folder, Replica local, List<LogEnd> compared, Function<PeerAddress, AdminClient> clients)
            throws IOException {
        LogEnd own = local.log();
        List<Member> members = own == null ? Peers.lastKnown(folder) : Peers.ofStoppedNode(folder);
        Peers cached = Peers.read(folder);
        List<Replica> peers = new ArrayList<>();
        List<LogEnd> unmatched = new ArrayList<>(compared);
        for (LogEnd log : compared) {
            ReplicaComparison.requireSameCluster(own == null ? compared.get(0) : own, log);
        }
        for (Member member : members) {
            Replica found = probe(member, cached, clients);
            // the position of a member that runs again is outdated
            if (found.state() != State.UNREACHABLE) {
                unmatched.removeIf(log -> log.name().equals(member.name()));
            }
            if (unmatched.stream().noneMatch(log -> log.name().equals(member.name()))) {
                peers.add(found);
            }
        }
        unmatched.stream().distinct().filter(log -> !log.equals(own)).forEach(log -> peers.add(stopped(log)));
        return peers;
    }

    private static Replica probe(Member member, Peers cached, Function<PeerAddress, AdminClient> clients) {
        String address = member.peerAddress().toString();
        if (!Peers.acceptsConnections(member.peerAddress(), (int) TIMEOUT.toMillis())) {
            return new Replica(member.name(), State.UNREACHABLE, "", address, null);
        }
        String problem = "it has no admin port";
        for (Peers.Peer peer : cached.others()) {
            if (peer.id().equals(NodeRecord.hex(member.id())) && peer.admin() != null) {
                try {
                    return running(
                            clients.apply(PeerAddress.parse(peer.admin())).nodeStatus(TIMEOUT));
                } catch (AgentException e) {
                    problem = ErrorTranslator.describe(e);
                }
            }
        }
        return new Replica(member.name(), State.UNQUERIED, "", problem, null);
    }
}
