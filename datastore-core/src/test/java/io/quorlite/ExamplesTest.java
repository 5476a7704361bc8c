package io.quorlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.tls.TestCa;
import java.io.File;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the code examples of each page compile and run as one program, and that they release the data directory.
 */
class ExamplesTest {
    private static final Pattern IN_JAVADOC = Pattern.compile("(?s)<pre>\\{@code\n(.*?)\n \\* }</pre>");
    private static final Pattern IN_MARKDOWN = Pattern.compile("(?s)```java\n(.*?)```");
    private static final String CLASS = "Example";

    private static final String FRAME = """
            import io.quorlite.datastore.*;
            import io.quorlite.locks.*;
            import io.quorlite.mvcc.*;
            import io.quorlite.replication.*;
            import io.quorlite.tls.*;
            import io.quorlite.watch.*;
            import java.nio.file.*;
            import java.sql.*;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.*;
            import javax.sql.*;

            public class Example {
                public static void run(Path dir, Path tls) throws Exception {
            CODE
                }
            }
            """;

    @TempDir
    Path temp;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "src/main/java/io/quorlite/datastore/package-info.java",
                "src/main/java/io/quorlite/datastore/Datastore.java",
                "src/main/java/io/quorlite/locks/package-info.java",
                "../docs/guides/java-api.md",
                "../docs/guides/locks.md",
                "../docs/guides/store.md"
            })
    void compilesAndRuns(Path page) throws Exception {
        Pattern examples = page.toString().endsWith(".md") ? IN_MARKDOWN : IN_JAVADOC;
        String code = examples.matcher(Files.readString(page))
                .results()
                .map(ExamplesTest::code)
                .collect(Collectors.joining("\n"));
        if (!code.contains("Datastore.open(")) { // the page's reader already has a store
            code = "try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(dir))) {\n" + code + "\n}";
        }
        Path source = Files.writeString(temp.resolve(CLASS + ".java"), FRAME.replace("CODE", code));
        assertThat(compile(source)).isEmpty();

        TestCa authority = new TestCa("example");
        authority.writePem(temp, "one");
        authority.writePem(temp, "four");
        Path data = temp.resolve("data");
        try (URLClassLoader loader = new URLClassLoader(new URL[] {temp.toUri().toURL()})) {
            loader.loadClass(CLASS).getMethod("run", Path.class, Path.class).invoke(null, data, temp);
        }

        try (Datastore closed = Datastore.open(DatastoreConfig.inDirectory(data))) {
            Op.Range greeting = Op.Range.of(KeyRange.single(Bytes.utf8("greeting")));
            assertThat(closed.range(greeting, ReadLevel.SERIALIZABLE).join().kvs())
                    .hasSize(1);
        }
    }

    private static String code(MatchResult example) {
        return example.group(1)
                .lines()
                .map(line -> line.replaceFirst("^ \\* ?", ""))
                .collect(Collectors.joining("\n"));
    }

    private static Path library(Class<?> known) throws URISyntaxException {
        return Path.of(known.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** Compiles {@code source} and returns the compiler's output, or an empty string on success. */
    private String compile(Path source) throws Exception {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter said = new StringWriter();
        String libraries = library(Datastore.class) + File.pathSeparator + library(QuorliteDataSource.class);
        List<String> options = List.of("-proc:none", "-cp", libraries, "-d", temp.toString());
        try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            boolean compiled = compiler.getTask(said, files, null, options, null, files.getJavaFileObjects(source))
                    .call();
            return compiled ? "" : said.toString();
        }
    }
}
