package io.quorlite.node.internal.data.restore;

import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.LogPosition;
import io.quorlite.datastore.internal.StoreContents;
import io.quorlite.internal.salvage.Losses;
import io.quorlite.internal.salvage.Salvage;
import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.node.internal.cluster.settings.Inventory;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.backup.continuous.UploadState;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.FileOwnership;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.setup.StagingFolders;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.replication.DiskFullException;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A recovery that replaces a stopped node's corrupt data with a copy of its intact parts. The copy is built during the
 * validation, because only then are the losses known. Holds the directory's lock until it is closed. Not thread-safe.
 */
public final class SalvageRecovery implements RecoverySequence.Way, AutoCloseable {
    /** The warning for a node that cannot tell whether it has peers. */
    public static final String UNKNOWN_MEMBERS =
            "This node has lost its list of members. If another member has the data, do not salvage: that would create a second cluster.";

    /** The free space below which a failure is put down to the disk, because not every error names its cause. */
    private static final long FULL_BYTES = 1 << 20;

    private final DataFolder folder;
    private final DataFolder staging;
    private final SurvivorRecovery survivor;
    private final DirectoryLock lock;
    private @Nullable Losses losses;
    private List<SystemRecord> records = List.of();
    private @Nullable Path oldData;

    public SalvageRecovery(DataFolder folder, LogPosition old) throws IOException {
        this.folder = folder;
        this.staging = StagingFolders.innerStagingFolder(folder);
        this.survivor = new SurvivorRecovery(folder, old);
        this.lock = DirectoryLock.take(folder.root());
    }

    @Override
    public Inventory validate() throws IOException {
        FileTrees.delete(staging.root());
        long free = Files.getFileStore(folder.root()).getUsableSpace();
        try {
            losses = new Salvage(folder.root()).into(staging.root(), Long.parseUnsignedLong(clusterId(), 16));
            try (StoppedDirectory built = StoppedDirectory.open(staging.root())) {
                records = Objects.requireNonNullElse(built.records(), List.of());
            }
        } catch (IOException | RuntimeException e) {
            if (DiskFullException.isBehind(e)
                    || ErrorTranslator.kind(e) == ErrorKind.NO_SPACE
                    || Files.getFileStore(folder.root()).getUsableSpace() < FULL_BYTES) {
                throw noSpace(free);
            }
            throw e;
        }
        return survivor.validate();
    }

    private AgentException noSpace(long freeBytes) throws IOException {
        Path data = DataFile.DATABASES.in(folder.root());
        long dataBytes;
        try (Stream<Path> files = Files.exists(data) ? Files.walk(data) : Stream.empty()) {
            dataBytes = files.mapToLong(file -> file.toFile().length()).sum();
        }
        return new AgentException(
                ErrorKind.NO_SPACE,
                "NO_SPACE",
                "Cannot salvage " + folder.root() + ": the disk has " + Sizes.format(freeBytes)
                        + " free, but the copy may need " + Sizes.format(Math.max(3 * dataBytes, 2 * freeBytes))
                        + ". Nothing was changed.",
                "Enlarge the disk, move backups and old-* directories elsewhere, or move the whole directory to a larger disk. Delete nothing in db or raft.");
    }

    @Override
    public boolean keeps(Inventory.Item item) {
        return survivor.keeps(item);
    }

    /** Leaves the node's certificates, which its next start replaces because they name the old cluster. */
    @Override
    public void apply() throws IOException {
        FileOwnership.returnToOwner(folder, staging.root());
        oldData = InPlaceMove.replaceData(folder.root(), staging.root());
    }

    public String clusterId() {
        return survivor.clusterId();
    }

    /** Returns the losses. Call it after {@link #validate}. */
    public Losses losses() {
        return Objects.requireNonNull(losses);
    }

    /** Returns the salvaged users, roles and SQL databases. Call it after {@link #validate}. */
    public StoreContents contents() {
        return StoreContents.of(records);
    }

    /**
     * Returns the arguments of {@code restore} for the old cluster's continuous backup, or a placeholder for a file.
     */
    public String backup() {
        String target = SharedSettings.lastKnown(folder).text(SettingKey.BACKUP_CONTINUOUS_TARGET);
        int timeline = UploadState.timelineIn(records);
        return target.isEmpty() || timeline == 0 ? "BACKUP" : Step.quoted(target) + " --timeline " + timeline;
    }

    /** Returns the directory with the old files, or null if they were not replaced. */
    public @Nullable Path oldData() {
        return oldData;
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            if (!InPlaceMove.isInterrupted(folder.root())) {
                FileTrees.delete(staging.root());
            }
        }
    }
}
