package io.quorlite.node.internal.data.backup;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Checks the backup and passphrase files that a user names, and creates the errors about them. A {@code source} is the
 * backup as the user named it, possibly a URL.
 */
public final class BackupInputs {
    private BackupInputs() {}

    public static void requireFile(Path file) {
        if (!Files.isRegularFile(file)) {
            throw new AgentException(
                    ErrorKind.USAGE, "NO_FILE", "File " + file + " does not exist or is not a regular file.", "");
        }
    }

    /**
     * Reads a passphrase from the first line of a file.
     *
     * @param file a regular file or a pipe
     */
    public static Passphrase passphrase(Path file) {
        try {
            return Passphrase.in(file);
        } catch (NoSuchFileException e) {
            throw new AgentException(ErrorKind.USAGE, "NO_FILE", "File " + file + " does not exist.", "");
        } catch (IOException e) {
            throw new AgentException(ErrorKind.USAGE, "--passphrase-file: " + ErrorTranslator.describe(e));
        }
    }

    public static AgentException encrypted(String source) {
        return new AgentException(
                ErrorKind.USAGE, "ENCRYPTED", source + " is encrypted.", "Add --passphrase-file FILE.");
    }

    public static AgentException wrongPassphrase(String source, @Nullable Path passphraseFile) {
        return new AgentException(
                ErrorKind.TOKEN,
                "WRONG_PASSPHRASE",
                "Cannot decrypt " + source + ": the passphrase in " + passphraseFile + " is wrong.",
                // a pipe cannot be read again
                passphraseFile != null && Files.isRegularFile(passphraseFile)
                        ? passphrase(passphraseFile).peculiarity()
                        : "");
    }

    public static AgentException corrupt(String source, DamagedBackupException corruption) {
        return new AgentException(
                ErrorKind.CORRUPTION,
                "DAMAGED_BACKUP",
                source + " cannot be used: " + corruption.getMessage() + ".",
                "");
    }
}
