package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A failure of a {@link BackupTarget}. The library's exception is not attached, because its text may contain secrets.
 * The cause is an {@link AgentException} instead, which gives a command its exit code.
 */
public sealed class TargetException extends IOException permits ArchivedObjectException {
    private static final long serialVersionUID = 1;

    TargetException(ErrorKind exitCode, String message) {
        super(message, new AgentException(exitCode, message));
    }

    /** Returns the error for a backup directory that is missing or is no directory. */
    public static TargetException noDirectory(Path directory) {
        return new TargetException(
                ErrorKind.USAGE,
                Files.exists(directory)
                        ? directory + " is not a directory"
                        : "the backup directory " + directory + " does not exist; mount or create it");
    }

    static TargetException tooManyObjects(String location) {
        return new TargetException(
                ErrorKind.USAGE,
                location + " has more than " + BackupTarget.LISTED_MAX
                        + " objects; use a location of its own for backups");
    }
}
