package io.quorlite.agent.cli.output;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.DiskFullException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Diagnoses a failed write to standard output. The JVM's print streams record only that an error occurred, not which.
 */
public final class OutputErrors {
    private static final Path OUTPUT = Path.of("/dev/fd/1");

    /** The file type bits of POSIX {@code st_mode}. */
    private static final int TYPE = 0xf000;

    private static final int PIPE = 0x1000;
    private static final int SOCKET = 0xc000;

    private OutputErrors() {}

    /**
     * Handles a failed write to standard output. Returns normally if the output is a pipe or socket, assuming that its
     * reader has exited, as {@code head} does.
     *
     * @throws AgentException if the output is anything else, such as a file on a full disk
     */
    public static void throwUnlessBrokenPipe() {
        if (!isPipeOrSocket(OUTPUT)) {
            throw toException(probeError());
        }
    }

    static boolean isPipeOrSocket(Path output) {
        try {
            int type = (Integer) Files.getAttribute(output, "unix:mode") & TYPE;
            return type == PIPE || type == SOCKET;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return false;
        }
    }

    /**
     * Repeats a failed write to standard output with one byte, to obtain the error message that {@code PrintStream}
     * discarded. The extra byte is harmless, because the output is already incomplete. Returns an empty string if the
     * write succeeds.
     */
    private static String probeError() {
        try {
            new FileOutputStream(FileDescriptor.out).write('\n'); // not closed: this is the process's stdout
            return "";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    static AgentException toException(String reason) {
        boolean full =
                // an empty reason means that the repeated write succeeded: assume that the disk was briefly full
                reason.isEmpty() || DiskFullException.isBehind(new IOException(reason));
        return new AgentException(
                full ? ErrorKind.NO_SPACE : ErrorKind.INTERNAL_ERROR,
                full ? "NO_SPACE" : "OUTPUT",
                "Could not write all of the output" + (reason.isEmpty() ? "." : ": " + reason + "."),
                "");
    }
}
