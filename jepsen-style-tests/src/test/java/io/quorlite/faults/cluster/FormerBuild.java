package io.quorlite.faults.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/**
 * The {@code node-agent} of release 0.2, which {@code .ci/build-former} builds from this repository's history.
 * {@code QUORLITE_FORMER} can name the folder of another build.
 */
final class FormerBuild {
    private static final Path FOLDER =
            Path.of(Objects.requireNonNullElse(System.getenv("QUORLITE_FORMER"), "../target/former"));
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(15);
    private static final long COMMAND_SECONDS = 120;

    private final Path launcher;

    private FormerBuild(Path launcher) {
        this.launcher = launcher;
    }

    /** Returns the build, and waits if it is in progress. Skips the test if there is none. */
    static FormerBuild get() throws InterruptedException, IOException {
        Path launcher =
                FOLDER.resolve("node-agent/bin/node-agent").toAbsolutePath().normalize();
        Waiting.until("the build of release 0.2", BUILD_LIMIT, () -> !missing().equals("being built"));
        assumeTrue(Files.isExecutable(launcher), "no node of release 0.2 in " + FOLDER + ": " + missing());
        return new FormerBuild(launcher);
    }

    private static String missing() throws IOException {
        Path why = FOLDER.resolve("missing");
        return Files.exists(why) ? Files.readString(why).strip() : "make it by .ci/build-former";
    }

    Path launcher() {
        return launcher;
    }

    /** Runs a command of the former release, which must succeed. A node that it starts also runs that release. */
    void ok(AgentNode node, String... arguments) throws IOException, InterruptedException {
        CommandResult done = node.begin(launcher, arguments).await(COMMAND_SECONDS);
        done.expect(AgentNode.OK, "release 0.2: " + String.join(" ", arguments) + node.log());
    }
}
