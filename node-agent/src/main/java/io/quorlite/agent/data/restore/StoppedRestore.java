package io.quorlite.agent.data.restore;

import io.quorlite.agent.admin.routes.RestoreRoute;
import io.quorlite.agent.data.backup.BackupInputs;
import io.quorlite.agent.data.backup.continuous.UploadState;
import io.quorlite.agent.host.config.DataFolder;
import io.quorlite.agent.node.NodeSettings;
import io.quorlite.agent.node.Peers;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.agent.support.error.Suggestion;
import io.quorlite.backup.Backup;
import io.quorlite.backup.BackupFacts;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.backup.StoreContents;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.LogPosition;
import io.quorlite.datastore.QuorumLoss;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.RestoreRevision;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * A restore that makes a stopped or fresh node the only member of a new cluster. The node's old data may be unreadable,
 * which is often the reason for the restore. Not thread-safe.
 */
public final class StoppedRestore {
    private static final int CONNECT_MILLIS = 3_000;

    private final DecryptedFile backup;
    private final String source;
    private final long bump;
    private final BackupFacts facts;
    private final StoreContents contents;
    private final List<Member> others;

    /** The highest revision that clients may have seen, which can be after the restored point. */
    private final long oldRevision;

    private final StoreContents oldContents;

    /**
     * Reads the backup's metadata and the node's old data. Changes nothing.
     *
     * @param source the backup as the user named it, for errors
     * @param bump the value of {@code --bump-revision}, or 0 for the default
     * @throws AgentException if the backup is corrupt, or its keys do not fit in the node's heap
     */
    public StoppedRestore(DataFolder folder, DecryptedFile backup, String source, long bump) throws IOException {
        this.backup = backup;
        this.source = source;
        this.bump = bump;
        try {
            facts = BackupFiles.facts(backup.file());
            contents = StoreContents.of(backup.file());
        } catch (DamagedBackupException e) {
            throw BackupInputs.corrupt(source, e);
        } catch (StorageException e) {
            throw BackupInputs.corrupt(
                    source, new DamagedBackupException("its records are corrupt: " + e.getMessage()));
        }
        NodeHeap.requireFits(folder, facts.indexBytes());
        oldRevision = Math.max(
                backup.source() == null ? 0 : backup.source().lastRevision(),
                readOld(folder, StoppedDirectory::revision, 0L));
        others = readOthers(folder);
        oldContents = readOld(
                folder,
                old -> StoreContents.of(Objects.requireNonNullElse(old.records(), List.of())),
                StoreContents.of(List.of()));
    }

    private interface Reader<T> {
        T read(StoppedDirectory old) throws IOException;
    }

    /** Reads a value from the node's old data, or returns {@code otherwise} if there is none or it is unreadable. */
    private static <T> T readOld(DataFolder folder, Reader<T> reader, T otherwise) {
        if (!folder.hasData()) {
            return otherwise;
        }
        try (StoppedDirectory old = StoppedDirectory.open(folder.root())) {
            return reader.read(old);
        } catch (IOException | RuntimeException e) {
            return otherwise;
        }
    }

    /** Reads the other members from the node's data or, if that is unreadable, from its {@code peers} file. */
    private static List<Member> readOthers(DataFolder folder) {
        if (!folder.hasData()) {
            return List.of();
        }
        try {
            LogPosition old = QuorumLoss.inspect(folder.root());
            return old.members().stream()
                    .filter(member -> member.id() != old.memberId())
                    .toList();
        } catch (IOException | RuntimeException e) {
            return Peers.lastKnown(folder);
        }
    }

    /** Returns the other members of the cluster to which the node belonged. */
    public List<Member> others() {
        return others;
    }

    /**
     * Returns the number of nodes that are expected to join the new cluster: the number of other nodes in the old
     * cluster, but at least two.
     */
    public int joiningNodes() {
        return Math.max(
                2,
                Math.max(
                        others.size(),
                        backup.source() == null ? 0 : backup.source().result().nodes() - 1));
    }

    /** Decides how the new cluster continues a continuous backup. */
    public BackupContinuation continuation(DataFolder folder, NodeSettings node, boolean wanted) throws IOException {
        List<SystemRecord> records =
                readOld(folder, old -> Objects.requireNonNullElse(old.records(), List.of()), List.of());
        return BackupContinuation.of(backup, folder, node, UploadState.historyIn(records), wanted);
    }

    /** Returns the sentences that describe the effects on authentication, users, roles and SQL databases. */
    public List<String> changes() {
        return RestoreChanges.ofStopped(oldContents, contents);
    }

    /**
     * Returns the revision at which the new cluster would start now.
     *
     * @throws AgentException if {@code --bump-revision} is invalid for this backup
     */
    public long firstRevision() {
        try {
            return new RestoreRevision(Instant.now(), bump)
                    .ofNewCluster(facts.revision(), Instant.ofEpochSecond(facts.createdSeconds()), oldRevision);
        } catch (IllegalArgumentException e) {
            throw RestoreRoute.invalidBump(e);
        }
    }

    /**
     * Refuses to restore a stopped node if another member of its old cluster is running, because the old and the new
     * cluster would then both accept writes.
     */
    public void requireOthersStopped() {
        for (Member other : others) {
            if (Peers.acceptsConnections(other.peerAddress(), CONNECT_MILLIS)) {
                throw new AgentException(
                        ExitCode.REFUSED_UNSAFE,
                        "CLUSTER_RUNS",
                        "Refused: " + other.name() + " at "
                                + other.peerAddress().host()
                                + " is still running, and would continue as the old cluster.",
                        "Stop it first: " + Suggestion.on(other.name(), "stop") + ". To override: --others-running");
            }
        }
    }

    /**
     * Builds the new data directory that {@code settings} names, and returns the backup's metadata. Closes the backup,
     * because its decrypted copy may be inside the directory that is about to be moved aside.
     */
    public Backup build(NodeSettings settings, CaChoice ca) throws IOException {
        try (backup) {
            Backup restored = Datastore.restore(backup.file(), settings.firstMember(), oldRevision, bump);
            ca.stage(new DataFolder(settings.dataDirectory()));
            return restored;
        } catch (DamagedBackupException e) {
            throw BackupInputs.corrupt(source, e);
        }
    }
}
