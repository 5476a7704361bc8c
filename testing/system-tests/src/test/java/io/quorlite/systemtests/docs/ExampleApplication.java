package io.quorlite.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Builds and runs the external application of the embedding guide.
 *
 * @param folder the directory for the classes, the data and Maven's private local repository, {@code repository}
 * @param wrapper the Maven wrapper to run
 * @param options the options of every Maven run
 */
record ExampleApplication(Path folder, Path wrapper, List<String> options) {
    static final Path POM = Path.of("src/test/resources/io/quorlite/systemtests/docs/greeter/pom.xml");

    private static final Path SOURCE = POM.resolveSibling("src/main/java/com/example/Greeter.java");
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin");
    private static final long SECONDS_MAX = 900;

    /** The dependency plugin's goal, in the version that this module uses, so that no download is needed. */
    private static final String CLASS_PATH = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath";

    /** Maven's message for an unreachable repository. A library that is not installed gives a different message. */
    private static final String NO_NETWORK = "Could not transfer artifact";

    /** Runs Maven, which must succeed. Skips the test if Maven cannot reach a repository. */
    void maven(Path pom, List<String> arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of("-B", "-f", pom.toString()));
        all.add("-Dmaven.repo.local=" + folder.resolve("repository"));
        all.addAll(options);
        all.addAll(arguments);
        CommandResult ended = start(wrapper, all.toArray(String[]::new));
        assumeFalse(ended.exitCode() != 0 && ended.out().contains(NO_NETWORK), "Maven reaches no repository");
        assertThat(ended.exitCode()).as(ended.out()).isZero();
    }

    /** Returns the class path that Maven resolves for the dependencies of {@code pom}. */
    String classPath(Path pom) throws Exception {
        Path file = folder.resolve("class-path");
        maven(pom, List.of(CLASS_PATH, "-Dmdep.outputFile=" + file));
        return Files.readString(file);
    }

    /**
     * Compiles the application against {@code libraries}, and asserts that its second run sees the data of its first.
     */
    void assertRuns(String libraries) throws Exception {
        String classPath = libraries + ":" + folder;
        run(JAVA.resolve("javac"), "-cp", classPath, "-d", folder.toString(), SOURCE.toString());
        for (String name : List.of("Ada", "Grace")) {
            CommandResult ended =
                    run(JAVA.resolve("java"), "-cp", classPath, "com.example.Greeter", folder + "/data", name);
            assertThat(ended.out()).endsWith("greeted/" + name + "\n").startsWith("greeted/Ada\n");
        }
    }

    private CommandResult run(Path program, String... arguments) throws Exception {
        CommandResult ended = start(program, arguments);
        assertThat(ended.exitCode()).as(ended.toString()).isZero();
        return ended;
    }

    private CommandResult start(Path program, String... arguments) throws Exception {
        return RunningCommand.start(program, folder, Map.of(), arguments).await(SECONDS_MAX);
    }
}
