package io.quorlite.node.internal.data.backup.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.util.ZstdVersion;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Loads zstd's native library in a new JVM whose temporary directory is unusable. */
@Full
@EnabledOnOs(OS.LINUX)
class ZstdStreamsTest {
    @TempDir
    Path directory;

    /** The program of the new JVM. */
    static final class Compress {
        private Compress() {}

        public static void main(String[] arguments) {
            try (OutputStream out = ZstdStreams.compress(OutputStream.nullOutputStream())) {
                out.write(1);
                System.out.println("compressed");
            } catch (IOException e) {
                System.out.println(e.getMessage());
            }
        }
    }

    @Test
    void unpacksInTheConfiguredDirectory() throws Exception {
        assertThat(run("-Dquorlite.native.directory=" + directory.resolve("native")))
                .contains("compressed");
    }

    @Test
    void loadsTheLibraryThatAPackageInstalled() throws Exception {
        String name = "libzstd-jni-" + ZstdVersion.VERSION + ".so";
        String resource = "/linux/" + System.getProperty("os.arch") + "/" + name;
        try (InputStream in = Objects.requireNonNull(ZstdVersion.class.getResourceAsStream(resource))) {
            Files.copy(in, directory.resolve(name));
        }

        assertThat(run("-Dorg.sqlite.lib.path=" + directory)).contains("compressed");
    }

    @Test
    void namesThePropertyIfNoDirectoryIsUsable() throws Exception {
        assertThat(run("-Dorg.sqlite.lib.path=" + directory)).contains("-Dquorlite.native.directory=DIR");
    }

    private String run(String property) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + Files.createFile(directory.resolve("not-a-directory")),
                        property,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Compress.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }
}
