package io.quorlite.agent.cli.data;

import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.EncryptedBackup;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A readable backup: the file itself or, if it is encrypted, a decrypted copy in a private temporary directory. The
 * copy is deleted on close and if the command is interrupted.
 */
final class DecryptedFile implements AutoCloseable {
    private final Path file;
    // the temporary directory of the decrypted copy; null if the backup is not encrypted
    private final @Nullable Path temporaryDirectory;

    private DecryptedFile(Path file, @Nullable Path temporaryDirectory) {
        this.file = file;
        this.temporaryDirectory = temporaryDirectory;
    }

    /**
     * Opens a backup, decrypting it if necessary.
     *
     * @param passphraseFile the file with the passphrase, or null if none was given
     */
    static DecryptedFile of(Path file, @Nullable Path passphraseFile) throws IOException {
        BackupCommand.requireFile(file);
        if (!EncryptedBackup.isEncryptedBackup(file)) {
            return new DecryptedFile(file, null);
        }
        if (passphraseFile == null) {
            throw new AgentException(
                    ExitCode.USAGE, "ENCRYPTED", file + " is encrypted.", "Add --passphrase-file FILE.");
        }
        Passphrase passphrase = BackupCommand.passphrase(passphraseFile);
        Path parent = Objects.requireNonNull(file.toAbsolutePath().getParent());
        Path directory = Files.isWritable(parent)
                ? Files.createTempDirectory(parent, "decrypted-")
                : Files.createTempDirectory("decrypted-"); // backups are often on read-only media
        directory.toFile().deleteOnExit();
        DecryptedFile decrypted =
                new DecryptedFile(directory.resolve(Objects.requireNonNull(file.getFileName())), directory);
        // deleteOnExit runs in reverse order, so the file is deleted before its directory
        decrypted.file.toFile().deleteOnExit();
        boolean succeeded = false;
        try {
            EncryptedBackup.decrypt(file, decrypted.file, passphrase);
            succeeded = true;
            return decrypted;
        } catch (WrongPassphraseException e) {
            throw new AgentException(
                    ExitCode.TOKEN,
                    "WRONG_PASSPHRASE",
                    "Cannot decrypt " + file + ": the passphrase in " + passphraseFile + " is wrong.",
                    "");
        } catch (DamagedBackupException e) {
            throw BackupCommand.corrupt(file, e);
        } finally {
            if (!succeeded) {
                decrypted.close();
            }
        }
    }

    Path file() {
        return file;
    }

    @Override
    public void close() throws IOException {
        if (temporaryDirectory != null) {
            Files.deleteIfExists(file);
            Files.deleteIfExists(temporaryDirectory);
        }
    }
}
