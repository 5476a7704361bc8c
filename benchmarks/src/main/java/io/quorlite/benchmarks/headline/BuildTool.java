package io.quorlite.benchmarks.headline;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Runs the programs that prepare the benchmark: {@code go}, {@code openssl} and the tools for file systems. */
final class BuildTool {
    private BuildTool() {}

    /** Runs {@code command} in {@code directory}. If the command fails, the exception includes its output. */
    static void run(Path directory, List<String> command) throws IOException, InterruptedException {
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new IOException("cannot run " + command.get(0) + "; install it and add it to the path", e);
        }
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(
                    String.join(" ", command) + " exited with code " + process.exitValue() + ":\n" + output);
        }
    }
}
