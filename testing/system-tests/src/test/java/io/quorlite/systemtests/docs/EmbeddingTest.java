package io.quorlite.systemtests.docs;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarFile;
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
    private static final Path PAGE = ROOT.resolve("docs/guides/store.md");
    /** The user's local Maven repository. Surefire sets the property if it is not the default. */
    private static final String FETCHED =
            System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository");

    @TempDir
    Path temp;

    @Test
    void externalApplicationRunsOnInstalledLibraries() throws Exception {
        assertThat(withoutBlanks(ExampleApplication.POM)).contains(dependenciesOnThePage());
        Path clone = cloned();
        List<String> typed =
                new ArrayList<>(List.of(Example.of(PAGE).get(0).command().split(" ")));
        assertThat(typed.remove(0)).isEqualTo("./mvnw");

        ExampleApplication application =
                new ExampleApplication(temp, clone.resolve("mvnw"), List.of("-Dmaven.repo.local.tail=" + FETCHED));
        application.maven(clone.resolve("pom.xml"), typed);

        String classPath = application.classPath(ExampleApplication.POM);
        assertThat(classPath).doesNotContain(FETCHED + "/io/quorlite");
        assertThat(filesIn(temp.resolve("repository/io/quorlite/datastore-core"), 2))
                .extracting(Path::toString)
                .anyMatch(file -> file.endsWith("-sources.jar"))
                .anyMatch(file -> file.endsWith("-javadoc.jar"));
        application.assertRuns(classPath);
        for (String module : List.of(
                "datastore-core/raft-engine",
                "clients/datastore-sql-protocol",
                "clients/datastore-jdbc",
                "datastore-core")) {
            assertSameBytes(ROOT.resolve(module), clone.resolve(module));
        }
    }

    /** {@code .ci/build-spring-example} builds and tests those files, and {@code SpringBootIT} runs the result. */
    @Test
    void springGuideShowsEveryFileOfItsExample() throws IOException {
        Path example = ROOT.resolve("docs/examples/spring-jpa");
        String page = Files.readString(ROOT.resolve("docs/guides/spring.md"));
        List<Path> files = new ArrayList<>(filesIn(example.resolve("src"), Integer.MAX_VALUE));
        files.add(example.resolve("pom.xml"));
        for (Path file : files) {
            assertThat(page).contains(Files.readString(file));
        }
    }

    private static void assertSameBytes(Path module, Path elsewhere) throws IOException {
        List<Path> jars = packaged(module);
        assumeFalse(jars.isEmpty(), "nothing was packaged of these sources that could be compared: " + module);
        for (Path jar : jars) {
            Path other = elsewhere.resolve(module.relativize(jar));
            assumeTrue(Objects.equals(buildJdk(jar), buildJdk(other)), "another JDK has built " + jar);
            assertThat(other).hasSameBinaryContentAs(jar);
        }
    }

    private static String buildJdk(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            return file.getManifest().getMainAttributes().getValue("Build-Jdk-Spec");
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
                ROOT.resolve("clients/datastore-sql-protocol/src/main"),
                ROOT.resolve("clients/datastore-jdbc/src/main"),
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

    private static String dependenciesOnThePage() throws IOException {
        String page = withoutBlanks(PAGE);
        return page.substring(page.indexOf("<dependencyManagement>"), page.indexOf("</dependencies>```"));
    }

    private static String withoutBlanks(Path file) throws IOException {
        return Files.readString(file).replaceAll("\\s+", "");
    }
}
