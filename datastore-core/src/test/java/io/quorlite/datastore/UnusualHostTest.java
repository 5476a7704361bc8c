package io.quorlite.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an embedding application in JVMs with unusual options or locales. */
@Timeout(120)
@RealTime
@Full
class UnusualHostTest {
    @TempDir
    Path temporary;

    /** An application that opens a store in {@code ./data} and writes a key. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) {
            try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(Path.of("data")))) {
                store.put(Op.Put.of(Bytes.utf8("greeting"), Bytes.utf8("hello")))
                        .join();
                System.out.println("has written");
            } catch (IOException e) {
                System.out.println("refused: " + e.getMessage());
            }
        }
    }

    /**
     * Recent JDKs warn about {@code sun.misc.Unsafe} and will deny it. On a JDK without the deny option, the test
     * removes its module.
     */
    @Test
    void worksWithoutUnsafeMemoryAccess() throws Exception {
        String denied = Runtime.version().feature() < 24
                ? "--limit-modules=java.sql,java.naming,java.management"
                : "--sun-misc-unsafe-memory-access=deny";

        assertThat(program("data", "C.UTF-8", denied)).contains("has written");
    }

    @Test
    void rejectsDirectoryNameThatLocaleCannotEncode() throws Exception {
        String folder = "$(printf 'donn\\303\\251es')"; // the shell creates the name, regardless of this JVM's locale

        assertThat(program(folder, "C")).contains("refused: ", "such as LC_ALL=C.UTF-8");
        assertThat(program(folder, "C.UTF-8")).contains("has written");
    }

    /** Runs the application in {@code folder} and returns its combined stdout and stderr. */
    private String program(String folder, String locale, String... options) throws Exception {
        Path output = temporary.resolve("output");
        List<String> command = new ArrayList<>(
                List.of("sh", "-c", "mkdir -p \"" + folder + "\" && cd \"" + folder + "\" && exec \"$@\"", "sh"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(options));
        command.addAll(List.of(
                "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), Program.class.getName()));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(temporary.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("LC_ALL", locale);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output, StandardCharsets.UTF_8);
    }
}
