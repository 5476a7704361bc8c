package io.quorlite.benchmarks.servers;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that selects the build of Quorlite that a benchmark measures. */
public final class LauncherOption {
    @Option(
            names = "--node-agent",
            description = "Sets the node-agent launcher to measure, for example from an unpacked release archive"
                    + " (default: this checkout's).")
    private @Nullable Path given;

    /** Returns the selected launcher, or else that of the checkout {@code root}. */
    public Path in(Path root) {
        return given == null ? root.resolve("node-agent/bin/node-agent") : given;
    }

    /** Returns the option as it was given, with a leading space, or an empty string. */
    public String option() {
        return given == null ? "" : " --node-agent " + given;
    }
}
