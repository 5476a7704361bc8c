package io.quorlite.node.internal.data.restore;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.data.backup.continuous.ContinuousSettings;
import io.quorlite.node.internal.data.backup.continuous.Recovery;
import io.quorlite.node.internal.data.backup.continuous.RecoveryTime;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.host.config.ConfigFiles;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.RestoreDestination;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.error.ExitCode;
import io.quorlite.server.internal.grpc.AuditLog;
import io.quorlite.server.internal.grpc.RejectionLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a node from founding an empty cluster although its backup target has a history. The backup is restored in
 * place, because the data directory may hold its launcher's files. Not thread-safe.
 */
public final class FounderRestore {
    private static final Logger LOG = Loggers.getLogger(FounderRestore.class);

    /** The file that exists while the datastore's files in the directory are incomplete. */
    private static final String MARKER = "restoring";

    private static final String START_EMPTY =
            "To start without that data, set " + SettingKey.BACKUP_CONTINUOUS_BOOTSTRAP.path() + "=empty.";
    private static final long BACKOFF_SECONDS_MAX = 60;

    private final DataFolder folder;
    private final Configuration configuration;
    private final Path configFile;
    private long backoffSeconds = 1;
    private boolean restored;

    private FounderRestore(DataFolder folder, Configuration configuration, Path configFile) {
        this.folder = folder;
        this.configFile = configFile;
        this.configuration = configuration;
    }

    /** Discards the files of an interrupted restore. Call it before deciding whether the directory has data. */
    public static FounderRestore in(DataFolder folder, Configuration configuration, Path configFile)
            throws IOException {
        FounderRestore founder = new FounderRestore(folder, configuration, configFile);
        founder.discardUnfinished();
        return founder;
    }

    private void discardUnfinished() throws IOException {
        if (Files.exists(folder.root().resolve(MARKER))) {
            try (DirectoryLock lock = DirectoryLock.take(folder.root())) {
                for (String name : List.of("identity", "raft", "db", "founding")) {
                    FileTrees.delete(folder.root().resolve(name));
                }
                DurableFile.syncDirectory(folder.root());
                DurableFile.delete(folder.root().resolve(MARKER));
            }
        }
    }

    /** Returns whether a backup was restored. The configuration files may then have changed. */
    public boolean hasRestored() {
        return restored;
    }

    /** Returns the backup that this node must not ignore, or null if it has none or is configured to start empty. */
    private @Nullable ContinuousSettings history() throws IOException {
        ContinuousSettings backup = ContinuousSettings.of(configuration, folder.root());
        if (backup == null) {
            return null;
        }
        if (ContinuousSettings.bootstrapTimeline(configuration).isEmpty()) {
            LOG.warn(
                    "ignoring any backup in {}. Remove backup.continuous.bootstrap, or the next loss of all data is ignored too",
                    backup.target());
            return null;
        }
        try (BackupTarget target = BackupTargets.open(backup.target(), backup.s3())) {
            return Recovery.isIn(target) ? backup : null;
        }
    }

    /** Returns the error for a founder that cannot restore by itself, or null if it may start empty. */
    public @Nullable AgentException objection(String remedy) {
        try {
            ContinuousSettings backup = history();
            return backup == null
                    ? null
                    : new AgentException(
                            ExitCode.REFUSED_UNSAFE,
                            "BACKUP_EXISTS",
                            "Refused: this node would found an empty cluster, but " + backup.target()
                                    + " holds a continuous backup.",
                            remedy + " " + START_EMPTY);
        } catch (IOException e) {
            return new AgentException(
                    ErrorTranslator.exitCode(e),
                    "BACKUP_UNREADABLE",
                    "Cannot found a cluster, because the backup target may hold its data: "
                            + ErrorTranslator.describe(e) + ".",
                    START_EMPTY);
        }
    }

    /** Blocks, without a time limit, until {@link #attempt} has succeeded. */
    public void await(DatastoreConfig member) throws IOException, InterruptedException {
        while (!attempt(member)) {
            LOG.debug("retrying the restore");
        }
    }

    /**
     * Restores the target's backup, if it has one. After a failure, logs the reason and pauses.
     *
     * @param member the only member of the new cluster
     * @return whether the node may now start
     */
    public boolean attempt(DatastoreConfig member) throws IOException, InterruptedException {
        if (folder.hasData() || Files.exists(folder.root().resolve("db/quorlite.db"))) {
            return true; // never replace remains of data; the datastore reports them
        }
        try {
            ContinuousSettings backup = history();
            if (backup != null) {
                restore(backup, member);
            }
            return true;
        } catch (IOException | AgentException | StorageException e) {
            discardUnfinished();
            LOG.warn(
                    "this node has no data, and is waiting to restore its backup: {} {}",
                    ErrorTranslator.toAgentException(e)
                            .text()
                            .replace("--timeline ", "backup.continuous.bootstrap=")
                            .replace('\n', ' ')
                            .replaceFirst("\\.?$", "."),
                    START_EMPTY);
            TimeUnit.SECONDS.sleep(backoffSeconds);
            backoffSeconds = Math.min(BACKOFF_SECONDS_MAX, 2 * backoffSeconds);
            return false;
        }
    }

    private void restore(ContinuousSettings backup, DatastoreConfig member) throws IOException, InterruptedException {
        LOG.warn("this node has no data, and restores the backup in {}", backup.target());
        DurableFile.createDirectories(folder.root());
        Recovery.Options options = Recovery.Options.of(
                ContinuousSettings.bootstrapTimeline(configuration).orElseThrow(), false);
        BackupOpener opener = new BackupOpener(
                backup.passphraseFile(), null, folder.root(), false, backup::s3, options, new LoggedProgress());
        try (DecryptedFile file = opener.open(backup.target(), RecoveryPoint.LATEST)) {
            if (file == null) {
                throw new IOException("the backup in " + backup.target() + " has just disappeared");
            }
            StoppedRestore restore = new StoppedRestore(
                    new InPlace(folder, configuration, configFile, member),
                    file,
                    backup.target(),
                    new StoppedRestore.Choices(0, false, false, false));
            if (restore.indexBytes() > HeapLimits.ofThisProcess().loadableIndexBytes()) {
                throw new IOException("the backup's keys do not fit in this node's heap; raise it to "
                        + HeapLimits.heapFor(restore.indexBytes()) + " or more on every node");
            }
            RecoverySequence.Report report = RecoverySequence.run(restore, () -> true);
            restored = true;
            AuditLog.ofNode("restore", backup.target());
            restore.settings().describe().forEach(line -> LOG.info("{}", line));
            report.log();
        }
    }

    private record InPlace(
            @Override DataFolder folder, @Override Configuration configuration, Path file, DatastoreConfig member)
            implements RestoreDestination {
        @Override
        public NodeSettings settings(Configuration wanted) {
            return folder.isEmbedded()
                    ? NodeSettings.of(wanted, folder.root(), "", member.clusterToken())
                    : NodeSettings.ofFrontEnd(wanted, folder.root());
        }

        @Override
        public @Nullable Path make(Data data, Map<SettingKey, String> added) throws IOException {
            try (DirectoryLock lock = DirectoryLock.take(folder.root())) {
                if (folder.hasData()) {
                    throw new IOException("another process has just created data in " + folder.root());
                }
                DurableFile.replace(folder.root().resolve(MARKER), "");
            }
            data.make(member);
            ConfigFiles.set(file, added);
            DurableFile.delete(folder.root().resolve(MARKER));
            return null;
        }
    }

    private static final class LoggedProgress implements BackupOpener.Listener {
        private final RejectionLog steps = new RejectionLog(LOG, 1, Duration.ofSeconds(10), System::nanoTime);

        @Override
        public void step(String text, long done, long total) {
            steps.log("{}", text);
        }

        @Override
        public void warning(String text) {
            LOG.warn("{}", text);
        }

        @Override
        public void replayed(RecoveryPoint point, Recovery.Result result) {
            LOG.warn(
                    "the last change in timeline {} is from {}; later changes are lost",
                    result.timeline(),
                    RecoveryTime.format(result.millis()));
        }

        @Override
        public void downloading(long receivedBytes, long totalBytes) {}

        @Override
        public void stepEnded() {}
    }
}
