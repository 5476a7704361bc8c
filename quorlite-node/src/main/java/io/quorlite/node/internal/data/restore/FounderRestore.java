package io.quorlite.node.internal.data.restore;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.data.backup.continuous.BootstrapChoice;
import io.quorlite.node.internal.data.backup.continuous.ContinuousSettings;
import io.quorlite.node.internal.data.backup.continuous.Recovery;
import io.quorlite.node.internal.data.backup.continuous.RecoveryTime;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.host.config.ConfigFiles;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.host.config.StartNotice;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.RestoreDestination;
import io.quorlite.node.internal.setup.StartAction;
import io.quorlite.node.internal.setup.StartRefusal;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.server.internal.grpc.AuditLog;
import io.quorlite.server.internal.grpc.RejectionLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a node from founding an empty cluster although its backup target has a history. The backup is restored in
 * place, because the data directory may hold its launcher's files. Not thread-safe.
 */
public final class FounderRestore {
    private static final Logger LOG = Loggers.getLogger(FounderRestore.class);

    private static final long BACKOFF_SECONDS_MAX = 60;

    private final DataFolder folder;
    private final Configuration configuration;
    private final Path configFile;
    private final StartAction action;
    private long backoffSeconds = 1;
    private boolean restored;
    private @Nullable BootstrapChoice choice; // of the latest attempt; null if the target was unreadable
    private String partialAdvice = "";

    /**
     * Creates the restore for a planned action, which determines whether the node may start empty if it has no backup.
     */
    public FounderRestore(DataFolder folder, Configuration configuration, Path configFile, StartAction action) {
        this.action = action;
        this.folder = folder;
        this.configFile = configFile;
        this.configuration = configuration;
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
        choice = null;
        BootstrapChoice listed;
        try (BackupTarget target = BackupTargets.open(backup.target(), backup.s3())) {
            listed = new BootstrapChoice(target, backup.bootstrap());
        }
        choice = listed;
        if (!listed.hasBackup()) {
            if (action.mayFound()) {
                LOG.warn(
                        "this node has no data and has found no backup in {}, so it starts empty. {}",
                        backup.target(),
                        BootstrapChoice.absenceAdvice(backup.target()));
            }
        } else if (listed.isSpent()) {
            LOG.warn(
                    "ignoring backup.continuous.bootstrap={}, which was meant for an earlier start",
                    backup.bootstrap());
        } else if (listed.startsEmpty()) {
            LOG.warn("ignoring the backup in {}, because of backup.continuous.bootstrap", backup.target());
        }
        return listed.startsEmpty() ? null : backup;
    }

    private String emptyAdvice() {
        return action.mayFound() ? BootstrapChoice.emptyAdvice(choice) : "";
    }

    /** Describes a failed attempt. Settings replace the advice for {@code restore}, whose options a founder lacks. */
    private String explain(AgentException error) {
        CharSequence advice = error.code().equals("AMBIGUOUS_POINT") && choice != null
                ? choice.timelineAdvice()
                : partialAdvice.isEmpty() ? error.hint() : partialAdvice;
        partialAdvice = "";
        return ((error.getMessage() + " " + advice).strip().replace('\n', ' ').replaceFirst("\\.?$", ". ")
                        + emptyAdvice())
                .strip();
    }

    /** Throws a {@link StartRefusedException} unless a founder that cannot restore automatically may start empty. */
    public void requireNoHistory() {
        requireMayFound();
        try {
            ContinuousSettings backup = history();
            if (backup != null) {
                throw StartRefusal.BACKUP_EXISTS
                        .in(folder, backup.target(), null)
                        .withOverride(emptyAdvice());
            }
        } catch (IOException e) {
            throw StartRefusal.BACKUP_UNREADABLE
                    .in(folder, ErrorTranslator.describe(e) + ".", e)
                    .withOverride(emptyAdvice());
        }
    }

    private void requireMayFound() {
        if (!action.mayFound()) {
            throw StartRefusal.DATA_LOST.in(folder);
        }
    }

    /** Blocks, without a time limit, until {@link #attempt} has succeeded. */
    public void await(DatastoreConfig member) throws IOException, InterruptedException {
        try {
            while (!attempt(member)) {
                LOG.debug("retrying the restore");
            }
        } finally {
            StartNotice.withdraw(folder);
        }
    }

    /**
     * Restores the target's backup, if it has one. After a failure, logs the reason and pauses. Also posts the reason
     * as a {@link StartNotice}, which the caller must withdraw.
     *
     * @param member the only member of the new cluster
     * @return whether the node may now start
     */
    public boolean attempt(DatastoreConfig member) throws IOException, InterruptedException {

        try {
            ContinuousSettings backup = history();
            if (backup != null) {
                restore(backup, member);
            } else {
                requireMayFound();
            }
            return true;
        } catch (IOException | AgentException | StorageException e) {
            var unused = DirectoryStart.settle(folder);
            String reason = explain(ErrorTranslator.toAgentException(e));
            StartNotice.post(
                    folder, "it has no data, and is waiting to restore its backup: " + reason.replaceFirst("\\.$", ""));
            LOG.warn("this node has no data, and is waiting to restore its backup: {}", reason);
            TimeUnit.SECONDS.sleep(backoffSeconds);
            backoffSeconds = Math.min(BACKOFF_SECONDS_MAX, 2 * backoffSeconds);
            return false;
        }
    }

    private void restore(ContinuousSettings backup, DatastoreConfig member) throws IOException, InterruptedException {
        LOG.warn("this node has no data, and restores the backup in {}", backup.target());
        DurableFile.createDataDirectory(folder.root());
        StartNotice.post(folder, "it has no data, and is restoring its backup");
        BootstrapChoice chosen = Objects.requireNonNull(choice);
        BackupOpener opener = new BackupOpener(
                backup.passphraseFile(),
                null,
                folder.root(),
                false,
                backup::s3,
                chosen.options(),
                new LoggedProgress());
        try (DecryptedFile file = opener.open(backup.target(), chosen.point())) {
            if (file == null) {
                throw new IOException("the backup in " + backup.target() + " has just disappeared");
            }
            StoppedRestore restore = new StoppedRestore(
                    new InPlace(folder, configuration, configFile, member),
                    file,
                    backup.target(),
                    new StoppedRestore.Choices(0, false, StoppedRestore.Purpose.FOUNDER, false, false));
            if (restore.indexBytes() > HeapLimits.ofThisProcess().loadableIndexBytes()) {
                throw new IOException("the backup's keys do not fit in this node's heap; raise it to "
                        + HeapLimits.heapFor(restore.indexBytes()) + " or more on every node");
            }
            Objects.requireNonNull(file.source()).replacement().losses().forEach(loss -> LOG.warn("{}", loss));
            restore.accessChanges().forEach(line -> LOG.warn("restored access: {}", line));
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
                DurableFile.replace(DataFile.RESTORING.in(folder.root()), "");
            }
            data.make(member);
            DurableFile.delete(DataFile.REMOVED.in(folder.root())); // a lost member may have left it
            ConfigFiles.set(file, added);
            DurableFile.delete(DataFile.RESTORING.in(folder.root()));
            return null;
        }
    }

    private final class LoggedProgress implements BackupOpener.Listener {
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
        public void reachable(int timeline, long index) {
            partialAdvice = Objects.requireNonNull(choice).partialAdvice(timeline, index);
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
