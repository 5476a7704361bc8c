package io.quorlite.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the embedding guide: installs the libraries, then builds and runs an external application against them. The
 * installed jars must be byte-identical to this build's, although they are built in another directory and without its
 * checks.
 */
@Full
@RealTime
class EmbeddingTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path PAGE = ROOT.resolve("docs/guides/embedding.md");
    private static final Path PROGRAM = Path.of("src/test/resources/io/quorlite/systemtests/docs/greeter");
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin");
    /** The user's local Maven repository. Surefire sets the property if it is not the default. */
    private static final String FETCHED =
            System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository");

    private static final long SECONDS_MAX = 900;

    /** The dependency plugin's goal, in the version that this module uses, so that no download is needed. */
    private static final String CLASS_PATH = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath";

    /** Maven's message for an unreachable repository. A library that is not installed gives a different message. */
    private static final String NO_NETWORK = "Could not transfer artifact";

    @TempDir
    Path temp;

    @Test
    void externalApplicationRunsOnInstalledLibraries() throws Exception {
        assertThat(withoutBlanks(PROGRAM.resolve("pom.xml"))).contains(dependenciesOnThePage());
        Path clone = cloned();
        List<String> typed =
                new ArrayList<>(List.of(Example.of(PAGE).get(0).command().split(" ")));
        assertThat(typed.remove(0)).isEqualTo("./mvnw");

        maven(clone, typed);
        Path classPathFile = temp.resolve("class-path");
        maven(PROGRAM, List.of(CLASS_PATH, "-Dmdep.outputFile=" + classPathFile));

        String classPath = Files.readString(classPathFile) + ":" + temp;
        assertThat(classPath).doesNotContain(FETCHED + "/io/quorlite");
        assertThat(filesIn(temp.resolve("repository/io/quorlite/datastore-core"), 2))
                .extracting(Path::toString)
                .anyMatch(file -> file.endsWith("-sources.jar"))
                .anyMatch(file -> file.endsWith("-javadoc.jar"));
        Path source = PROGRAM.resolve("src/main/java/com/example/Greeter.java");
        run(JAVA.resolve("javac"), "-cp", classPath, "-d", temp.toString(), source.toString());
        for (String name : List.of("Ada", "Grace")) {
            CommandResult ended =
                    run(JAVA.resolve("java"), "-cp", classPath, "com.example.Greeter", temp + "/data", name);
            assertThat(ended.out()).endsWith("greeted/" + name + "\n").startsWith("greeted/Ada\n");
        }
        for (String module :
                List.of("datastore-core/raft-engine", "datastore-sql-protocol", "datastore-jdbc", "datastore-core")) {
            assertSameBytes(ROOT.resolve(module), clone.resolve(module));
        }
    }

    private static void assertSameBytes(Path module, Path elsewhere) throws IOException {
        List<Path> jars = packaged(module);
        assumeFalse(jars.isEmpty(), "nothing was packaged of these sources that could be compared: " + module);
        for (Path jar : jars) {
            assertThat(elsewhere.resolve(module.relativize(jar))).hasSameBinaryContentAs(jar);
        }
    }

    /**
     * Returns the module's main jars that are newer than its sources. Excludes test, source, Javadoc and pre-shading
     * jars.
     */
    private static List<Path> packaged(Path module) throws IOException {
        List<Path> sources = new ArrayList<>(List.of(module.resolve("pom.xml")));
        sources.addAll(filesIn(module.resolve("src/main"), Integer.MAX_VALUE));
        long changed = sources.stream()
                .mapToLong(file -> file.toFile().lastModified())
                .max()
                .orElseThrow();
        return filesIn(module.resolve("target"), 1).stream()
                .filter(file -> file.getFileName().toString().matches("(?!original-).*-[0-9.]+(-SNAPSHOT)?[.]jar"))
                .filter(file -> file.toFile().lastModified() >= changed)
                .toList();
    }

    /** Copies the sources to a temporary directory, because Maven would overwrite build output that other tests use. */
    private Path cloned() throws IOException {
        Path clone = temp.resolve("clone");
        List<Path> files = new ArrayList<>(List.of(ROOT.resolve("mvnw"), ROOT.resolve("LICENSE")));
        for (Path folder : List.of(
                ROOT.resolve(".mvn"),
                ROOT.resolve("datastore-sql-protocol/src/main"),
                ROOT.resolve("datastore-jdbc/src/main"),
                ROOT.resolve("datastore-core/src/main"))) {
            files.addAll(filesIn(folder, Integer.MAX_VALUE));
        }
        filesIn(ROOT, 3).stream().filter(file -> file.endsWith("pom.xml")).forEach(files::add);
        for (Path file : files) {
            Path copy = clone.resolve(ROOT.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
        return clone;
    }

    private static List<Path> filesIn(Path folder, int depth) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> found = Files.walk(folder, depth)) {
            return found.filter(Files::isRegularFile).toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Runs Maven with a private local repository, and the user's repository as a read-only fallback. */
    private void maven(Path project, List<String> arguments) throws Exception {
        List<String> all =
                new ArrayList<>(List.of("-B", "-f", project.resolve("pom.xml").toString()));
        all.add("-Dmaven.repo.local=" + temp.resolve("repository"));
        all.add("-Dmaven.repo.local.tail=" + FETCHED);
        all.addAll(arguments);
        CommandResult ended = start(temp.resolve("clone/mvnw"), all.toArray(String[]::new));
        assumeFalse(ended.exitCode() != 0 && ended.out().contains(NO_NETWORK), "Maven reaches no repository");
        assertThat(ended.exitCode()).as(ended.out()).isZero();
    }

    private CommandResult run(Path program, String... arguments) throws Exception {
        CommandResult ended = start(program, arguments);
        assertThat(ended.exitCode()).as(ended.toString()).isZero();
        return ended;
    }

    private CommandResult start(Path program, String... arguments) throws Exception {
        return RunningCommand.start(program, temp, Map.of(), arguments).await(SECONDS_MAX);
    }

    private static String dependenciesOnThePage() throws IOException {
        String page = withoutBlanks(PAGE);
        return page.substring(page.indexOf("<dependencyManagement>"), page.indexOf("</dependencies>```"));
    }

    private static String withoutBlanks(Path file) throws IOException {
        return Files.readString(file).replaceAll("\\s+", "");
    }
}
