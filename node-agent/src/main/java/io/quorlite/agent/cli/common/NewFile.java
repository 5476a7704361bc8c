package io.quorlite.agent.cli.common;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Resolves and validates the path of a file that a command will create, such as a backup, before the command does any
 * work.
 */
public final class NewFile {
    private NewFile() {}

    /**
     * Returns the absolute path of the new file. Throws if the file exists or its directory does not.
     *
     * @param nameInFolder the file name to use if {@code given} is a directory
     */
    public static Path at(Path given, String nameInFolder) {
        Path path = given.toAbsolutePath().normalize();
        Path target = Files.isDirectory(path) ? path.resolve(nameInFolder) : path;
        if (Files.exists(target)) {
            throw exists(target);
        }
        Path folder = target.getParent();
        if (folder != null && !Files.isDirectory(folder)) {
            throw new AgentException(
                    ErrorKind.USAGE, "Directory " + folder + " does not exist. Create it, or specify another path.");
        }
        return target;
    }

    public static AgentException exists(Path target) {
        return new AgentException(
                ErrorKind.CONFLICT, "FILE_EXISTS", target + " already exists and was not overwritten.", "");
    }
}
