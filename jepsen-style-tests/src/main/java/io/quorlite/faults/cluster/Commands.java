package io.quorlite.faults.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Runs operating system commands. */
public final class Commands {
    private Commands() {}

    /**
     * Runs a command to completion and returns its output.
     *
     * @throws IOException if the command cannot be started or exits with a non-zero code
     */
    public static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int code = process.waitFor();
        if (code != 0) {
            throw new IOException(String.join(" ", command) + " exited with code " + code + ": " + output.strip());
        }
        return output;
    }

    /** Runs a command and returns whether it exited with 0. */
    public static boolean succeeds(String... command) throws InterruptedException {
        try {
            run(command);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether a program is on the {@code PATH}. */
    public static boolean has(String program) throws InterruptedException {
        return succeeds("sh", "-c", "command -v " + program);
    }
}
