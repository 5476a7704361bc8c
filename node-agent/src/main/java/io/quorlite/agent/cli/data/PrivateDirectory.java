package io.quorlite.agent.cli.data;

import io.quorlite.agent.config.Sizes;
import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.internal.support.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An owner-only directory in {@code TMPDIR}, or else in the JVM's temporary directory. It is deleted with its content
 * on close and if the command is interrupted.
 */
final class PrivateDirectory implements AutoCloseable {
    private final Path path;
    private final Thread hook = new Thread(this::deleteAtExit, "delete-temporary-files");

    private PrivateDirectory(Path path) {
        this.path = path;
    }

    static PrivateDirectory create(String prefix) throws IOException {
        String parent = System.getenv().getOrDefault("TMPDIR", "");
        PrivateDirectory directory = new PrivateDirectory(Files.createTempDirectory(
                Path.of(parent.isBlank() ? System.getProperty("java.io.tmpdir") : parent)
                        .toAbsolutePath(),
                prefix));
        Runtime.getRuntime().addShutdownHook(directory.hook);
        return directory;
    }

    Path path() {
        return path;
    }

    /**
     * Checks that the disk has space for {@code bytes}.
     *
     * @param action what needs the space, for the error message
     */
    void requireSpace(long bytes, String action) throws IOException {
        long free = Files.getFileStore(path).getUsableSpace();
        if (free < bytes) {
            throw new AgentException(
                    ExitCode.NO_SPACE,
                    "NO_SPACE",
                    "Cannot " + action + ": it needs " + Sizes.format(bytes) + " in " + path.getParent()
                            + ", which has " + Sizes.format(free) + " free.",
                    "Set TMPDIR to a directory with more space.");
        }
    }

    private void deleteAtExit() {
        try {
            FileTrees.delete(path);
        } catch (IOException e) {
            return; // the process is exiting, and the files are readable only by their owner
        }
    }

    @Override
    public void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return; // the process is exiting, so the hook deletes the directory
        }
        FileTrees.delete(path);
    }
}
