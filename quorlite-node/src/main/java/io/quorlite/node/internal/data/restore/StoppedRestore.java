package io.quorlite.node.internal.data.restore;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.BackupFacts;
import io.quorlite.datastore.internal.LogPosition;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.datastore.internal.StoreContents;
import io.quorlite.internal.auth.AccessState;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.StoredAccess;
import io.quorlite.internal.storage.directory.RestoreRevision;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.system.RecordKind;
import io.quorlite.node.internal.admin.routes.RestoreRoute;
import io.quorlite.node.internal.cluster.settings.Inventory;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.backup.BackupInputs;
import io.quorlite.node.internal.data.backup.continuous.ContinuousSettings;
import io.quorlite.node.internal.data.backup.continuous.UploadState;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.setup.RestoreDestination;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A restore that makes a stopped or fresh node the only member of a new cluster. The node's old data may be unreadable,
 * which is often the reason for the restore. Not thread-safe.
 */
public final class StoppedRestore implements RecoverySequence.Way {
    private static final int CONNECT_MILLIS = 3_000;

    private final DecryptedFile backup;
    private final String source;
    private final Choices choices;
    private final RestoreDestination destination;
    private final NodeSettings node;
    private final Inventory inventory;
    private final CaChoice ca;
    private final BackupContinuation continuation;
    private final CarriedSettings settings;
    private final BackupFacts facts;
    private final StoreContents contents;
    private final List<Member> others;

    /** The highest revision that clients may have seen, which can be after the restored point. */
    private final long oldRevision;

    private final StoreContents oldContents;
    private final AccessState access;
    private final LaterAccess later;
    private final SuccessorCheck successor;
    private final @Nullable LaterChanges laterChanges; // null unless a file names a target that is not continued
    private @Nullable Backup restored;
    private @Nullable Path oldData;

    /** The relation of the new cluster to the backup's cluster. */
    public enum Purpose {
        /** An operator replaces the backup's cluster. */
        RECOVERY,
        /** A starting node replaces the backup's cluster. The old members' addresses belong to its waiting peers. */
        FOUNDER,
        /** The new cluster equals a recovered one, but stays out of the old cluster's backup locations. */
        TRIAL,
        /** The new cluster shares only the data: no CA, users, tokens, backup settings or backup schedule. */
        STAGING_COPY;

        boolean replacesCluster() {
            return this == RECOVERY || this == FOUNDER;
        }
    }

    /**
     * The operator's options.
     *
     * @param bump the value of {@code --bump-revision}, or 0 for the default
     * @param othersRunning whether members of the node's old cluster, or of the backup's cluster, may still run
     * @param revertUsers whether to take the users, roles and authentication setting from the backup in any case
     */
    public record Choices(long bump, boolean newCa, Purpose purpose, boolean othersRunning, boolean revertUsers) {}

    /**
     * Reads the backup's metadata and the node's old data. Changes nothing.
     *
     * @param source the backup as the user named it, for errors
     * @throws AgentException if the backup is corrupt
     */
    public StoppedRestore(RestoreDestination destination, DecryptedFile backup, String source, Choices choices)
            throws IOException {
        DataFolder folder = destination.folder();
        this.destination = destination;
        this.backup = backup;
        this.source = source;
        this.choices = choices;
        try {
            facts = BackupFiles.facts(backup.file());
            contents = StoreContents.of(backup.file());
            inventory = Inventory.ofBackup(backup.file());
            access = StoredAccess.ofBackup(backup.file());
        } catch (DamagedBackupException e) {
            throw BackupInputs.corrupt(source, e);
        } catch (StorageException e) {
            throw BackupInputs.corrupt(
                    source, new DamagedBackupException("its records are corrupt: " + e.getMessage()));
        }

        oldRevision = Math.max(
                backup.source() == null ? 0 : backup.source().lastRevision(),
                readOld(folder, StoppedDirectory::revision, 0L));
        others = readOthers(folder);
        oldContents = readOld(
                folder,
                old -> StoreContents.of(Objects.requireNonNullElse(old.records(), List.of())),
                StoreContents.of(List.of()));
        node = destination.settings(destination.configuration());
        Configuration inEffect = SharedSettings.lastKnown(folder).applyTo(destination.configuration());
        later = isStagingCopy() ? new LaterAccess(access) : readLater(folder, inEffect);
        CaChoice chosen = CaChoice.of(isStagingCopy() ? null : backup.clusterCa(), choices.newCa, node, source);
        for (AccessState state : later.states()) {
            // a continuous backup has its newest CA, whichever point is restored
            chosen = chosen.after(
                    state, backup.source() == null && state.clusterId() == access.clusterId() && state.knows(access));
        }
        ca = chosen;
        List<SystemRecord> records =
                readOld(folder, old -> Objects.requireNonNullElse(old.records(), List.of()), List.of());
        continuation = BackupContinuation.of(backup, inEffect, node, UploadState.historyIn(records), choices.purpose);
        settings =
                new CarriedSettings(destination, inEffect, inventory, continuation, backup.source(), choices.purpose);
        successor = new SuccessorCheck(node, continuation.target() == null ? null : backup.source(), ca.keepsCa());
        String named = inventory.carriedTo(node.name()).getOrDefault(SettingKey.BACKUP_CONTINUOUS_TARGET, "");
        laterChanges =
                isStagingCopy() || backup.source() != null || named.isBlank() || named.equals(continuation.target())
                        ? null
                        : LaterChanges.in(named, settings.result(), folder.root(), facts.revision());
    }

    private boolean isStagingCopy() {
        return choices.purpose == Purpose.STAGING_COPY;
    }

    private LaterAccess readLater(DataFolder folder, Configuration inEffect) {
        LaterAccess found = new LaterAccess(access);
        found.addStopped(folder);
        found.addSource(backup);
        ContinuousSettings own = backup.source() == null ? ContinuousSettings.of(inEffect, folder.root()) : null;
        if (own != null) {
            found.addTarget(own.target(), own.s3(), own.passphraseFile(), backup.scratch());
        }
        return found;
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
                        (backup.source() == null
                                        ? inventory.nodes()
                                        : backup.source().result().nodes())
                                - 1));
    }

    /** Returns the heap that the backup's key index needs. */
    public long indexBytes() {
        return facts.indexBytes();
    }

    public BackupContinuation continuation() {
        return continuation;
    }

    public CaChoice ca() {
        return ca;
    }

    public CarriedSettings settings() {
        return settings;
    }

    @Override
    public Inventory validate() {
        var unused = firstRevision();
        if (!choices.othersRunning) {
            requireStopped(others, ". To override: --others-running");
        }
        if (isSoleSuccessor()) {
            successor.requireStopped(inventory, later.states(), others);
            successor.requireUnclaimed();
        }
        return inventory;
    }

    /** Returns whether the new cluster must be the only one with the backup's CA or continuous backup. */
    private boolean isSoleSuccessor() {
        return !choices.othersRunning
                && choices.purpose != Purpose.FOUNDER
                && (ca.keepsCa() || continuation.target() != null);
    }

    @Override
    public boolean keeps(Inventory.Item item) {
        return (item instanceof Inventory.Policy policy && keeps(policy.kind()))
                || (item instanceof Inventory.Kind all
                        && all.kind().carry() == RecordKind.Carry.WITH_CA
                        && ca.keepsCa())
                || (item instanceof Inventory.Value value && settings.keeps(value));
    }

    private boolean keeps(RecordKind kind) {
        return !isStagingCopy() || kind.isInStagingCopy();
    }

    @Override
    public void apply() throws IOException {
        oldData = destination.make(this::build, settings.added());
    }

    /** Returns the metadata of the backup that {@link #apply} has restored. */
    public Backup restored() {
        return Objects.requireNonNull(restored);
    }

    /** Returns the place to which {@link #apply} has moved the node's old data, or null if there was none. */
    public @Nullable Path oldData() {
        return oldData;
    }

    /**
     * Returns the sentences that describe the effects on authentication, users, roles, SQL databases and the backup.
     */
    public List<String> changes() {
        if (isStagingCopy()) {
            return List.of("A staging copy has a new cluster ID and CA. It has none of the original's users, roles,"
                    + " SQL tokens or backup settings, and authentication is off.");
        }
        AccessState newest = later.newest();
        boolean keepsUsers = !choices.revertUsers && !newest.equals(access) && newest.keepsUsers(access);
        List<String> changes = new ArrayList<>(
                keepsUsers
                        ? RestoreChanges.ofStopped(
                                RestoreChanges.databasesOf(oldContents), RestoreChanges.databasesOf(contents))
                        : RestoreChanges.ofStopped(oldContents, contents));
        changes.addAll(accessChanges());
        BackupContinuation.Source continuous = backup.source();
        if (continuation.target() != null) {
            changes.addAll(
                    continuous != null
                            ? continuous.replacement().losses()
                            : List.of(
                                    "The continuous backup in " + continuation.target()
                                            + " may be newer than this file. Its changes are kept, and the status warns until you take them back or drop them."));
        }
        if (laterChanges != null) {
            changes.add(laterChanges.text());
        }
        return changes;
    }

    /** Returns whether the restore of a file passes over a continuous backup that this host could restore instead. */
    public boolean passesOverContinuousBackup() {
        return laterChanges != null && laterChanges.found() && choices.purpose.replacesCluster();
    }

    /** Returns the sentences that say which users, tokens and certificates stay out, or become valid. */
    List<String> accessChanges() {
        return later.describe(choices.revertUsers, ca.holders());
    }

    /**
     * Returns the revision at which the new cluster would start now.
     *
     * @throws AgentException if {@code --bump-revision} is invalid for this backup
     */
    public long firstRevision() {
        try {
            return new RestoreRevision(Instant.now(), choices.bump)
                    .ofNewCluster(facts.revision(), Instant.ofEpochSecond(facts.createdSeconds()), oldRevision);
        } catch (IllegalArgumentException e) {
            throw RestoreRoute.invalidBump(e);
        }
    }

    /**
     * Refuses to restore a stopped node if another member of its old cluster is running, because the old and the new
     * cluster would then both accept writes.
     */
    public static void requireStopped(List<Member> others, String moreAdvice) {
        for (Member other : others) {
            if (Peers.acceptsConnections(other.peerAddress(), CONNECT_MILLIS)) {
                throw new AgentException(
                        ErrorKind.REFUSED_UNSAFE,
                        "CLUSTER_RUNS",
                        "Refused: " + other.name() + " at "
                                + other.peerAddress().host()
                                + " is still running, and would continue as the old cluster.",
                        Advice.of("Stop it first: ", Step.on(other.name(), "stop"), moreAdvice));
            }
        }
    }

    /**
     * Builds the new data directory that {@code member} names. Closes the backup, because its decrypted copy may be
     * inside the directory that is about to be moved aside.
     */
    private void build(DatastoreConfig member) throws IOException {
        try (backup) {
            restored = MemberStore.restore(backup.file(), member, oldRevision, choices.bump);
            AccessState newest = later.newest();
            if (isStagingCopy()) {
                StoredAccess.detach(member.directory());
            } else {
                // without a newer state, the restored records stay as they are
                StoredAccess.carry(newest, access, choices.revertUsers || newest.equals(access), member.directory());
            }
            ca.stage(new DataFolder(node.dataDirectory()));
            if (isSoleSuccessor()) {
                successor.claim(); // last, so that a failed restore does not block another host
            }
        } catch (DamagedBackupException e) {
            throw BackupInputs.corrupt(source, e);
        }
    }
}
