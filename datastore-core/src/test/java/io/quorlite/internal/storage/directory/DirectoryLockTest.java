package io.quorlite.internal.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a rejected attempt in the holder's own process does not release the lock, which would let another process
 * take it.
 */
@Timeout(120)
@RealTime
@SafetyVerdict
@Full
class DirectoryLockTest {
    private static final MemberSettings NEW_GROUP =
            new MemberSettings("default", "token", List.of(), new PeerAddress("127.0.0.1", 0), null, null);

    @TempDir
    Path temp;

    @Test
    void staysHeldWhenASecondOpenIsRefused() throws Exception {
        Path directory = temp.resolve("data");
        try (DataDirectory held = DataDirectory.open(directory, NEW_GROUP)) {
            assertThat(held.identity().name()).isEqualTo("default");

            assertRefused(() -> DataDirectory.open(directory, NEW_GROUP));

            assertThat(inAnotherProcess(directory)).contains("in use by " + self());
        }
        assertThat(inAnotherProcess(directory)).isEqualTo("taken");
    }

    @Test
    void staysHeldWhenOfflineAccessIsRejected() throws Exception {
        Path directory = temp.resolve("data");
        try (DataDirectory held = DataDirectory.open(directory, NEW_GROUP)) {
            assertThat(held.identity().name()).isEqualTo("default");

            assertRefused(() -> StoppedDirectory.open(directory));

            assertThat(inAnotherProcess(directory)).contains("in use by " + self());
        }
    }

    @Test
    void isSharedByAllPathsToDirectory() throws Exception {
        Path directory = Files.createDirectory(temp.resolve("data"));
        Path link = Files.createSymbolicLink(temp.resolve("link"), directory);
        Path copy = Files.createDirectory(temp.resolve("copy"));
        try (DirectoryLock held = DirectoryLock.take(directory)) {
            Files.createLink(copy.resolve("lock"), directory.resolve("lock")); // a hard link, as cp -al creates it
            for (Path other : List.of(link, temp.resolve("copy/../data/."), copy)) {
                assertRefused(() -> DirectoryLock.take(other));
                assertThat(inAnotherProcess(directory)).as("after %s", other).contains("in use by " + self());
            }
            assertThat(held).isNotNull();
        }
        DirectoryLock.take(link).close();
    }

    @Test
    void isSharedByAllClassLoadersOfProcess() throws Exception {
        Path directory = Files.createDirectory(temp.resolve("data"));
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        try (DirectoryLock held = DirectoryLock.take(directory);
                URLClassLoader loader =
                        new URLClassLoader(classPath.toArray(new URL[0]), ClassLoader.getPlatformClassLoader())) {
            Class<?> other = loader.loadClass(DirectoryLock.class.getName());
            assertThat(other).isNotSameAs(held.getClass());

            assertThatThrownBy(() -> other.getMethod("take", Path.class).invoke(null, directory))
                    .isInstanceOf(InvocationTargetException.class)
                    .hasRootCauseInstanceOf(IOException.class)
                    .rootCause()
                    .hasMessageContaining("in use by " + self());

            assertThat(inAnotherProcess(directory)).contains("in use by " + self());
        }
    }

    /** An older build in another class loader may hold the lock without setting the system property. */
    @Test
    void lockTakenWithoutSystemPropertyStaysHeld() throws Exception {
        Path directory = Files.createDirectory(temp.resolve("data"));
        try (FileChannel channel = FileChannel.open(
                        directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock held = channel.lock()) {
            assertThat(held.isValid()).isTrue();
            for (int i = 0; i < 3; i++) {
                assertRefused(() -> DirectoryLock.take(directory));
            }
            assertThat(inAnotherProcess(directory)).contains("in use by");
        }
        DirectoryLock.take(directory).close();
        assertThat(inAnotherProcess(directory)).isEqualTo("taken");
    }

    private static void assertRefused(Attempt attempt) {
        assertThatThrownBy(attempt::make).isInstanceOf(IOException.class).hasMessageContaining("in use by " + self());
    }

    private interface Attempt {
        void make() throws Exception;
    }

    private static String self() {
        return "process " + ProcessHandle.current().pid();
    }

    private static String inAnotherProcess(Path directory) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xshare:auto",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Taker.class.getName(),
                        directory.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            return said;
        } finally {
            process.destroyForcibly();
        }
    }

    /** The main class of the second process, which tries to take the lock. */
    static final class Taker {
        private Taker() {}

        public static void main(String[] arguments) {
            try (DirectoryLock lock = DirectoryLock.take(Path.of(arguments[0]))) {
                System.out.println(lock == null ? "nothing" : "taken");
            } catch (IOException e) {
                System.out.println(e.getMessage());
            }
        }
    }
}
