package io.quorlite.agent.sql.shell;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A text file that a shell command reads. It may be a pipe, such as {@code /dev/stdin}. */
record InputFile(Path path) {
    /** Returns the existing file that the user has named, with a leading {@code ~/} expanded. */
    static InputFile named(String name) {
        Path path = name.startsWith("~/") ? Path.of(System.getProperty("user.home"), name.substring(2)) : Path.of(name);
        if (!Files.exists(path) || Files.isDirectory(path)) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "NO_FILE",
                    "File " + path + " does not exist or is a directory.",
                    name.startsWith("|")
                            ? "The shell runs no commands; pipe the output in, and name the file /dev/stdin"
                            : "");
        }
        return new InputFile(path);
    }

    TextLines open() throws IOException {
        return new TextLines(Files.newInputStream(path), path.toString());
    }

    /** Returns the size in bytes, or {@link Long#MAX_VALUE} for a pipe. */
    long sizeBytes() throws IOException {
        return Files.isRegularFile(path) ? Files.size(path) : Long.MAX_VALUE;
    }
}
