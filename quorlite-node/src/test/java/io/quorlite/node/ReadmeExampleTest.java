package io.quorlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Full
@RealTime
@Timeout(180)
class ReadmeExampleTest {
    private static final String FRAME = """
        import io.quorlite.datastore.*;
        import io.quorlite.mvcc.*;
        import io.quorlite.node.*;
        import java.nio.file.*;
        import java.sql.*;
        import java.time.*;
        public class Example {
            public static void run(Path data) throws Exception { CODE }
        }
        """;

    @Test
    void compilesAndRuns(@TempDir Path temp) throws Exception {
        String loopback = ".advertise(\"127.0.0.1:" + FreePorts.drawOne() + "\").set(\"listen.admin\", \"127.0.0.1:"
                + FreePorts.drawOne() + "\")";
        String code = Files.readString(Path.of("../README.md"))
                .replaceFirst("(?s).*```java(.*?)```.*", "$1")
                .replace("Path.of(\"data\"))", "data)" + loopback);
        Path source = Files.writeString(temp.resolve("Example.java"), FRAME.replace("CODE", code));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()))
                .isZero();

        try (URLClassLoader loader = new URLClassLoader(new URL[] {temp.toUri().toURL()})) {
            loader.loadClass("Example").getMethod("run", Path.class).invoke(null, temp.resolve("data"));
        }
        assertThat(temp.resolve("data/db/sql")).isNotEmptyDirectory();
    }
}
