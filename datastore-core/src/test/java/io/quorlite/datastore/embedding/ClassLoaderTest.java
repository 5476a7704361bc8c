package io.quorlite.datastore.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.locks.Locks;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Driver;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a cluster in a class loader of its own, as an application server or a reloading framework does. */
@RealTime
@Full
@JdkSensitive
class ClassLoaderTest {
    /** The application. */
    public static final class Guest {
        private Guest() {}

        public static void run(Path directory, List<Integer> ports) throws Exception {
            List<Datastore> members = new ArrayList<>();
            try {
                for (int own : ports) {
                    var config = DatastoreConfig.builder(directory.resolve("n" + own))
                            .name("n" + own)
                            .requestTimeout(Duration.ofSeconds(60));
                    ports.forEach(port -> config.peer("n" + port, new PeerAddress("127.0.0.1", port)));
                    members.add(Datastore.open(config.build()));
                }
                Locks.of(members.get(0)).lock("job", Duration.ofSeconds(60)).close();
                try (var connection =
                        members.get(1).databases().dataSource("app").getConnection()) {
                    connection.createStatement().execute("CREATE TABLE t(a)");
                }
            } finally {
                members.forEach(Datastore::close);
            }
            for (Driver driver : DriverManager.drivers().toList()) { // a container does this for every application
                DriverManager.deregisterDriver(driver);
            }
        }
    }

    @Test
    void noThreadOutlivesTheLastMember(@TempDir Path directory) throws Exception {
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            FutureTask<Object> guest = new FutureTask<>(() -> loader.loadClass(Guest.class.getName())
                    .getMethod("run", Path.class, List.class)
                    .invoke(null, directory, FreePorts.draw(2)));
            Thread thread = new Thread(guest);
            thread.setContextClassLoader(loader);
            thread.start();
            guest.get(2, TimeUnit.MINUTES);

            try {
                Polling.await("the threads to exit", () -> threadsOf(loader).isEmpty());
            } finally {
                assertThat(threadsOf(loader)).isEmpty();
            }
        }
    }

    /** Omits the JDK's own threads, which inherit the class loader of the first thread that needs them. */
    private static List<String> threadsOf(ClassLoader loader) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getContextClassLoader() == loader)
                .map(Thread::getName)
                .filter(name -> !name.matches(".*(elayScheduler|process reaper|commonPool).*"))
                .toList();
    }
}
