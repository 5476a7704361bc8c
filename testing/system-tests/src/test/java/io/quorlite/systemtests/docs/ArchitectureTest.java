package io.quorlite.systemtests.docs;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorlite.testing.Repository;
import io.quorlite.testing.api.ApiBaseline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** The layout rules that span modules. Each module's own {@code ArchitectureTest} checks its imports. */
class ArchitectureTest {
    private static final int FILES_PER_PACKAGE_MAX = 40;
    private static final Pattern PUBLIC_TYPE = Pattern.compile("(?m)^public ");

    /** The API types that are in no baseline of the previous release. */
    private static final Set<String> OTHER_API_TYPES = Set.of("DateConversion", "DateReport", "Transactions");

    @Test
    void publicTypesOutsideInternalPackagesAreDeclaredAsApi() throws IOException {
        Set<String> api = new HashSet<>(OTHER_API_TYPES);
        List<String> exposed = new ArrayList<>();
        for (String library : ApiBaseline.LIBRARIES) {
            api.addAll(baseline(library));
            for (Path file : sources(ROOT.resolve(library + "/src/main/java"))) {
                if (!ROOT.relativize(file).toString().contains("/internal/")
                        && PUBLIC_TYPE.matcher(Files.readString(file)).find()) {
                    exposed.add(simpleName(file));
                }
            }
        }
        assertThat(exposed).containsAll(OTHER_API_TYPES).isSubsetOf(api);
    }

    /**
     * An API class may be built on internal classes, or be used by them, but no chain of uses leads from an internal
     * class back to an API class that is built on it. The rule has no exceptions. It applies to classes and not to
     * packages, because released packages such as {@code io.quorlite.datastore} contain both entry points and the value
     * types that the implementation returns.
     */
    @Test
    void apiAndInternalClassesFormNoCycle() throws IOException {
        List<Path> files = new ArrayList<>();
        for (String library : ApiBaseline.LIBRARIES) {
            files.addAll(sources(ROOT.resolve(library + "/src/main/java")));
        }
        ClassGraph graph = ClassGraph.of(files);
        assertThat(graph.uses("io.quorlite.datastore.internal.BackupFile"))
                .contains("io.quorlite.backup.Backup", "io.quorlite.internal.backup.BackupFiles");

        List<String> cycles = new ArrayList<>();
        for (String api : graph.classes()) {
            for (String used : graph.uses(api)) {
                if (!api.contains(".internal.") && used.contains(".internal.")) {
                    graph.path(used, api).ifPresent(path -> cycles.add(api + " -> " + String.join(" -> ", path)));
                }
            }
        }
        assertThat(cycles).isEmpty();
    }

    /** An application compiles against the API alone. Method bodies may still call the implementation. */
    @Test
    void apiNamesNoInternalType() {
        JavaClasses classes = new ClassFileImporter()
                .importPaths(ApiBaseline.LIBRARIES.stream()
                        .map(library -> ROOT.resolve(library + "/target/classes"))
                        .toList());
        List<String> leaks = new ArrayList<>();
        for (JavaClass type : classes) {
            if (isApi(type)) {
                type.getAllClassesSelfIsAssignableTo().stream()
                        .filter(ArchitectureTest::isInternal)
                        .forEach(parent -> leaks.add(type.getName() + " is a " + parent.getName()));
                type.getMembers().stream()
                        .filter(member -> isVisible(member.getModifiers()))
                        .filter(member -> !member.getModifiers().contains(JavaModifier.SYNTHETIC))
                        .filter(member ->
                                member.getAllInvolvedRawTypes().stream().anyMatch(ArchitectureTest::isInternal))
                        .forEach(member -> leaks.add(member.getFullName()));
            }
        }
        assertThat(classes.stream().filter(ArchitectureTest::isApi).map(JavaClass::getSimpleName))
                .contains("Datastore", "QuorliteNode");
        assertThat(leaks).isEmpty();
    }

    private static boolean isApi(JavaClass type) {
        return !isInternal(type)
                && !type.getPackageName().startsWith("io.quorlite.etcd.proto")
                && isVisible(type.getModifiers())
                && type.getEnclosingClass().map(ArchitectureTest::isApi).orElse(true);
    }

    private static boolean isInternal(JavaClass type) {
        return type.getName().startsWith("io.quorlite.") && type.getName().contains(".internal.");
    }

    private static boolean isVisible(Set<JavaModifier> modifiers) {
        return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
    }

    /** A library suggests a {@code Step}, which each host words for its own user. */
    @Test
    void librariesKnowNoExitCodeOrCommandLine() throws IOException {
        Pattern forbidden = Pattern.compile(
                "\\bExitCode\\b|picocli|\"[^\"\\n]*(?<![\\w/.-])(node-agent|quorlite) (?!cluster|replicas|thread)[a-z]");
        assertThat("\"See: node-agent status\"").containsPattern(forbidden);
        List<Path> offenders = new ArrayList<>();
        for (String library : ApiBaseline.LIBRARIES) {
            for (Path file : sources(ROOT.resolve(library + "/src/main/java"))) {
                if (forbidden.matcher(Files.readString(file)).find()) {
                    offenders.add(file);
                }
            }
        }
        assertThat(offenders).isEmpty();
    }

    @Test
    void packagesAreSmall() throws IOException {
        List<Path> files = sourcesOfAllModules("src/main/java");
        files.addAll(sourcesOfAllModules("src/test/java"));
        assertThat(files.stream().collect(Collectors.groupingBy(Path::getParent)))
                .isNotEmpty()
                .allSatisfy((directory, inPackage) -> assertThat(inPackage.size())
                        .as("files in %s", directory)
                        .isLessThanOrEqualTo(FILES_PER_PACKAGE_MAX));
    }

    @Test
    void noTwoClassesShareASimpleName() throws IOException {
        assertThat(sourcesOfAllModules("src/main/java").stream()
                        .map(ArchitectureTest::simpleName)
                        .filter(name -> !name.equals("package-info")))
                .isNotEmpty()
                .doesNotHaveDuplicates();
    }

    /** Returns the simple names of the top-level types that the previous release of a library had in its API. */
    private static List<String> baseline(String library) throws IOException {
        Path baseline = ROOT.resolve(library + "/src/test/api-baseline.jar");
        if (!Files.exists(baseline)) {
            return List.of();
        }
        try (ZipFile jar = new ZipFile(baseline.toFile())) {
            return jar.stream()
                    .map(entry -> simpleName(Path.of(entry.getName())))
                    .filter(name -> !name.contains("$"))
                    .toList();
        }
    }

    private static List<Path> sourcesOfAllModules(String tree) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path module : Repository.modules()) {
            if (Files.isDirectory(module.resolve(tree))) {
                files.addAll(sources(module.resolve(tree)));
            }
        }
        return files;
    }

    private static List<Path> sources(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    private static String simpleName(Path file) {
        return file.getFileName().toString().replaceFirst("\\.\\w+$", "");
    }
}
