package io.quorlite.systemtests.packages;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.api.ApiBaseline;
import java.io.File;
import java.io.IOException;
import java.lang.module.Configuration;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the libraries' jars on the Java module path. */
@JdkSensitive
class ModulePathTest {
    private static final Path SOURCES = Path.of("src/test/module-path");

    @Test
    void librariesKeepTheirNamesAndExportOnlyTheirApi() throws IOException {
        List<ModuleDescriptor> modules = new ArrayList<>();
        for (String library : ApiBaseline.LIBRARIES) {
            modules.add(descriptor(jar(library)));
        }
        assertThat(modules)
                .map(module -> module.name() + (module.isAutomatic() ? " (automatic)" : ""))
                .containsExactlyInAnyOrder(
                        "io.quorlite.datastore",
                        "io.quorlite.etcd",
                        "io.quorlite.jdbc (automatic)",
                        "io.quorlite.jdbc.session",
                        "io.quorlite.node",
                        "io.quorlite.remote",
                        "io.quorlite.spring (automatic)",
                        "io.quorlite.testkit");
        assertThat(modules)
                .filteredOn(module -> !module.isAutomatic() && !module.isOpen())
                .as("closed to Gson's reflection")
                .map(module -> module.name())
                .containsExactly("io.quorlite.remote");
        assertThat(modules)
                .filteredOn(module -> !module.isAutomatic())
                .allSatisfy(module -> assertThat(module.exports())
                        .filteredOn(export -> !export.isQualified())
                        .map(export -> export.source())
                        .containsExactlyInAnyOrderElementsOf(module.packages().stream()
                                .filter(name -> !name.contains(".internal") && name.startsWith("io.quorlite."))
                                .toList()));
    }

    /** The build does not compile against the descriptors, so this test does what the compiler would do. */
    @Test
    @Full
    void everyLibraryCanReachTheClassesThatItUses() throws IOException {
        List<Path> jars = new ArrayList<>(List.of(jar("testing/datastore-testkit")));
        jars.add(ROOT.resolve("node-agent/target/lib"));
        ModuleFinder finder = ModuleFinder.of(jars.toArray(Path[]::new));
        List<String> names = finder.findAll().stream()
                .map(module -> module.descriptor().name())
                .filter(name -> name.startsWith("io.quorlite.") || name.equals("org.jspecify"))
                .toList();
        Configuration graph = Configuration.empty()
                .resolve(ModuleFinder.compose(finder, ModuleFinder.ofSystem()), ModuleFinder.of(), names);
        Map<String, ModuleDescriptor> owners = new HashMap<>();
        for (ModuleReference module :
                ModuleFinder.compose(finder, ModuleFinder.ofSystem()).findAll()) {
            module.descriptor().packages().forEach(name -> owners.put(name, module.descriptor()));
        }
        Set<String> unreachable = new TreeSet<>();
        for (String library : ApiBaseline.LIBRARIES) {
            ModuleDescriptor user = descriptor(jar(library));
            for (JavaClass type : new ClassFileImporter().importPath(ROOT.resolve(library + "/target/classes"))) {
                for (Dependency used : type.getDirectDependenciesFromSelf()) {
                    String name = used.getTargetClass().getBaseComponentType().getPackageName();
                    ModuleDescriptor owner = owners.get(name);
                    if (owner != null && !owner.name().equals(user.name()) && !reaches(graph, user, owner, name)) {
                        unreachable.add(user.name() + " uses " + owner.name() + "/" + name);
                    }
                }
            }
        }
        assertThat(owners).containsKeys("io.quorlite.internal.support", "org.slf4j");
        assertThat(unreachable).isEmpty();
    }

    private static boolean reaches(Configuration graph, ModuleDescriptor user, ModuleDescriptor owner, String name) {
        boolean reads = user.isAutomatic()
                || graph.findModule(user.name()).orElseThrow().reads().stream()
                        .anyMatch(read -> read.name().equals(owner.name()));
        return reads
                && (owner.isAutomatic()
                        || owner.exports().stream()
                                .anyMatch(export -> export.source().equals(name)
                                        && (!export.isQualified()
                                                || export.targets().contains(user.name()))));
    }

    private static ModuleDescriptor descriptor(Path jar) {
        return ModuleFinder.of(jar).findAll().iterator().next().descriptor();
    }

    /** Also fails if two jars share a package, or if a jar's file name yields no valid module name. */
    @Test
    @Full
    @RealTime
    void applicationRunsOnTheModulePathWithTheManualsOptions(@TempDir Path temp) throws Exception {
        String modules = String.join(
                File.pathSeparator,
                Files.readString(ROOT.resolve("etcd-grpc-shim/target/runtime-dependencies.txt")),
                jar("etcd-grpc-shim").toString(),
                jar("clients/datastore-client").toString());
        Path classes = temp.resolve("classes");
        String[] javac = {
            "--module-path=" + modules,
            "-d",
            classes.toString(),
            SOURCES.resolve("module-info.java").toString(),
            SOURCES.resolve("example/Shop.java").toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, javac))
                .isZero();

        Path output = temp.resolve("output");
        Process application = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "--module-path=" + modules + File.pathSeparator + classes,
                        "--add-modules=ALL-MODULE-PATH",
                        "--add-opens=org.xerial.sqlitejdbc/org.sqlite.core=io.quorlite.datastore",
                        "--enable-native-access=org.xerial.sqlitejdbc,io.grpc.netty.shaded",
                        "--module=example/example.Shop",
                        temp.resolve("data").toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean exited = application.waitFor(120, TimeUnit.SECONDS);
            String printed = Files.readString(output);
            assertThat(exited).as(printed).isTrue();
            assertThat(application.exitValue()).as(printed).isZero();
            assertThat(printed).contains("module: io.quorlite.datastore", "gRPC: hello", "JDBC: bolt");
        } finally {
            application.destroyForcibly().waitFor();
        }
    }

    /** Returns the library's main jar, whose name ends with the version and has no classifier. */
    private static Path jar(String library) throws IOException {
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(
                ROOT.resolve(library + "/target"), Path.of(library).getFileName() + "-*{[0-9],-SNAPSHOT}.jar")) {
            return jars.iterator().next();
        }
    }
}
