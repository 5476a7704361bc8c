package io.quorlite.agent.cli.data;

import io.quorlite.agent.backup.BackupInputs;
import io.quorlite.agent.backup.continuous.Recovery;
import io.quorlite.agent.backup.continuous.RecoveryTime;
import io.quorlite.agent.backup.format.NotEncryptedException;
import io.quorlite.agent.backup.format.PassphraseRequiredException;
import io.quorlite.agent.backup.targets.BackupTarget;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.config.TemporaryDirectory;
import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.agent.kvsql.ScratchSpace;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.storage.sqlite.InsufficientSpaceException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Rebuilds a temporary backup file from a continuous backup for a command, and reports the progress. */
final class RebuiltBackup implements Recovery.Listener {
    private final AgentCommand command;
    private final BackupTarget target;
    private final @Nullable Path passphraseFile;
    private final ProgressLines progress;
    private final Recovery recovery;

    RebuiltBackup(AgentCommand command, BackupTarget target, @Nullable Path passphraseFile) throws IOException {
        this.command = command;
        this.target = target;
        this.passphraseFile = passphraseFile;
        // standard output is for the command's result, such as the rows of a query
        this.progress = new ProgressLines(
                command.global.output.isMachine() ? OutputForm.QUIET : command.global.output, command.err());
        this.recovery = list();
    }

    long lastRevision() {
        return recovery.lastRevision();
    }

    DecryptedFile at(RecoveryPoint point) throws IOException {
        Path parent = ScratchSpace.ofSqlite(System.getenv()).directory();
        TemporaryDirectory directory = TemporaryDirectory.in(parent);
        boolean rebuilt = false;
        try {
            Path file = directory.path().resolve("backup.db");
            Recovery.Result result = recovery.rebuild(point, file);
            progress.done(
                    "changes replayed",
                    "up to " + RecoveryTime.format(result.millis())
                            + (result.isEnd() ? ", the last change in the backup" : ""));
            DecryptedFile opened = DecryptedFile.temporary(directory, file, recovery.clusterCa());
            rebuilt = true;
            return opened;
        } catch (InsufficientSpaceException e) {
            throw new AgentException(
                    ExitCode.NO_SPACE,
                    "NO_SPACE",
                    "Cannot replay the continuous backup in " + parent + ": " + e.getMessage() + ".",
                    "Set TMPDIR to a directory with more space.");
        } catch (OutOfMemoryError e) {
            throw new AgentException(
                    ExitCode.NO_SPACE,
                    "NO_SPACE",
                    "Cannot replay the continuous backup: its keys do not fit in a heap of "
                            + (Runtime.getRuntime().maxMemory() >> 20) + " MiB.",
                    "Run the command with NODE_AGENT_HEAP set to the heap that the nodes have.");
        } finally {
            progress.endLine();
            if (!rebuilt) {
                directory.close();
            }
        }
    }

    private Recovery list() throws IOException {
        String source = target.location("");
        try {
            return new Recovery(target, passphraseFile == null ? null : BackupInputs.passphrase(passphraseFile), this);
        } catch (PassphraseRequiredException e) {
            throw new AgentException(
                    ExitCode.USAGE, "ENCRYPTED", source + " is encrypted.", "Add --passphrase-file FILE.");
        } catch (NotEncryptedException e) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "NOT_ENCRYPTED",
                    source + " is not encrypted, so the passphrase cannot prove its origin.",
                    "If that is expected, omit --passphrase-file.");
        } catch (WrongPassphraseException e) {
            throw new AgentException(
                    ExitCode.TOKEN,
                    "WRONG_PASSPHRASE",
                    "Cannot decrypt " + source + ": the passphrase in " + passphraseFile + " is wrong.",
                    "");
        }
    }

    @Override
    public void step(String text, long done, long total) {
        progress.inProgress("replay", text, done, total);
    }

    @Override
    public void warning(String text) {
        progress.endLine();
        command.err().println("WARNING: " + text);
        command.err().flush();
    }
}
