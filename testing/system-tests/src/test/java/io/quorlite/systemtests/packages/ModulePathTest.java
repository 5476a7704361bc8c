package io.quorlite.systemtests.packages;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.api.ApiBaseline;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the libraries' jars on the Java module path. */
@JdkSensitive
class ModulePathTest {
    private static final Path SOURCES = Path.of("src/test/module-path");

    /** A module descriptor in any library would break applications that read that library implicitly. */
    @Test
    void librariesAreAutomaticModulesWithTheirReleasedNames() throws IOException {
        List<Path> jars = new ArrayList<>();
        for (String library : ApiBaseline.LIBRARIES) {
            jars.add(jar(library));
        }
        assertThat(ModuleFinder.of(jars.toArray(Path[]::new)).findAll())
                .map(ModuleReference::descriptor)
                .allMatch(module -> module.isAutomatic(), "is automatic")
                .map(module -> module.name())
                .containsExactlyInAnyOrder(
                        "io.quorlite.datastore",
                        "io.quorlite.etcd",
                        "io.quorlite.jdbc",
                        "io.quorlite.jdbc.session",
                        "io.quorlite.node",
                        "io.quorlite.remote",
                        "io.quorlite.spring",
                        "io.quorlite.testkit");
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
