package io.quorlite.datastore;

import static io.quorlite.datastore.SqlOptionsTest.column;
import static io.quorlite.datastore.SqlOptionsTest.execute;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a cluster in which one member has the oldest supported sqlite-jdbc, in a class loader of its own. */
@Full
@RealTime
class MixedSqliteVersionsTest {
    /** The jar that the build copies; see this module's POM. */
    private static final Path OLDEST_JAR = Path.of("target/oldest-sqlite/sqlite-jdbc-oldest.jar");

    private static final List<String> QUERIES = List.of(
            "SELECT id || ' ' || sum || ' ' || version || ' ' || hex(noise) FROM item ORDER BY id",
            "SELECT id FROM item INDEXED BY by_sum WHERE sum > '' ORDER BY sum, id",
            "SELECT id || ' ' || CAST(1000 * low AS INTEGER) FROM span WHERE low > 0 ORDER BY id",
            "SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY name",
            "PRAGMA page_count");

    @TempDir
    Path temp;

    /** A member. Both class loaders share this interface, so it uses only the JDK's types. */
    public interface Peer extends AutoCloseable {
        Connection connect() throws SQLException;

        long id();

        boolean isLeader();

        long sqlRebuilds();

        void transferLeadership(long memberId) throws Exception;

        @Override
        void close();
    }

    /** A member that runs on the sqlite-jdbc of the class loader that loaded this class. */
    public static final class EmbeddedPeer implements Peer {
        private final MemberStore store;

        public EmbeddedPeer(Path directory, int number, List<Integer> ports) throws IOException {
            DatastoreConfig.Builder config =
                    DatastoreConfig.builder(directory.resolve("n" + number)).name("n" + number);
            for (int i = 0; i < ports.size(); i++) {
                config.peer("n" + i, new PeerAddress("127.0.0.1", ports.get(i)));
            }
            store = MemberStore.open(config.build());
        }

        @Override
        public Connection connect() throws SQLException {
            return store.databases().dataSource("app").getConnection();
        }

        @Override
        public long id() {
            return store.status().replication().memberId();
        }

        @Override
        public boolean isLeader() {
            return store.status().replication().isLeader();
        }

        @Override
        public long sqlRebuilds() {
            return store.counts().sqlRebuilds();
        }

        @Override
        public void transferLeadership(long memberId) throws Exception {
            LoopbackCluster.get(store.transferLeadership(memberId));
        }

        @Override
        public void close() {
            store.close();
        }
    }

    @Test
    void membersReturnTheSameValuesWhicheverVersionLeads() throws Exception {
        List<Integer> ports = FreePorts.draw(3);
        try (Peer old = onOldestSqlite(ports);
                Peer second = new EmbeddedPeer(temp, 1, ports);
                Peer third = new EmbeddedPeer(temp, 2, ports)) {
            List<Peer> all = List.of(old, second, third);
            makeLeader(old, all);
            try (Connection connection = old.connect()) {
                execute(connection, "CREATE TABLE item(id INTEGER PRIMARY KEY, sum TEXT, version TEXT, noise BLOB)");
                execute(connection, "CREATE INDEX by_sum ON item(sum)");
                execute(connection, "CREATE VIRTUAL TABLE span USING rtree(id, low, high)");
            }
            List<String> versions = new ArrayList<>();
            for (Peer leader : List.of(old, second, old, third)) {
                makeLeader(leader, all);
                try (Connection connection = leader.connect()) {
                    versions.addAll(column(connection, "SELECT sqlite_version()"));
                    write(connection);
                }
                checkEqual(all, versions.size());
            }
            assertThat(versions.get(0)).startsWith("3.50.").isNotEqualTo(versions.get(1));
            try (Connection connection = second.connect()) {
                assertThat(column(connection, "SELECT version FROM item ORDER BY id"))
                        .isEqualTo(versions);
                assertThat(column(connection, "SELECT DISTINCT sum FROM item"))
                        .as("the two versions convert 0.1 + 0.2 to different text")
                        .hasSize(2);
            }
        }
    }

    @Test
    void oldVersionRefusesFullTextSearchButKeepsItsData() throws Exception {
        List<Integer> ports = FreePorts.draw(1);
        try (Peer current = new EmbeddedPeer(temp, 0, ports);
                Connection connection = current.connect()) {
            execute(
                    connection,
                    "CREATE VIRTUAL TABLE document USING fts5(body); INSERT INTO document VALUES ('quorum')");
            execute(connection, "CREATE VIEW found AS SELECT * FROM document('quorum')");
        }
        try (Peer old = onOldestSqlite(ports);
                Connection connection = old.connect()) {
            execute(connection, "PRAGMA writable_schema = ON");
            assertRefused(
                    connection,
                    "SELECT * FROM found",
                    "INSERT INTO document VALUES ('leader')",
                    "PRAGMA integrity_check",
                    "SELECT * FROM pragma_quick_check",
                    "DELETE FROM sqlite_schema WHERE name = 'document'");
            assertThat(column(connection, "SELECT c0 FROM document_content")).containsExactly("quorum");

            execute(connection, "DROP VIEW found; DROP TABLE document");
            assertThat(column(connection, "SELECT value FROM json_each('[1]')")).containsExactly("1");
            assertRefused(
                    connection,
                    "CREATE VIRTUAL TABLE note USING fts4(body)",
                    "CREATE VIRTUAL TABLE temp.note USING \"FTS5\"(body)",
                    "INSERT INTO sqlite_schema VALUES ('table', 'n', 'n', 0, 'CREATE VIRTUAL TABLE n USING fts' || '5(b)')");
            assertThat(column(connection, "SELECT name FROM sqlite_schema")).isEmpty();
        }
    }

    private static void assertRefused(Connection connection, String... statements) {
        for (String sql : statements) {
            assertThatThrownBy(() -> execute(connection, sql), "%s", sql)
                    .hasMessageContainingAll("SQLite 3.50.", "3.55.0.0", "sqlite-jdbc.version");
        }
    }

    private static void write(Connection connection) throws SQLException {
        execute(connection, "CREATE TABLE scratch AS SELECT randomblob(200000)");
        execute(connection, "INSERT INTO span VALUES (NULL, 0.1 + 0.2, 1), (NULL, -1, 1)");
        execute(connection, "DROP TABLE scratch");
        execute(connection, "VACUUM");
        execute(
                connection,
                "INSERT INTO item(sum, version, noise) VALUES (0.1 + 0.2, sqlite_version(), randomblob(8))");
        execute(connection, "ANALYZE");
    }

    @SafetyVerdict
    private static void checkEqual(List<Peer> all, int writes) throws SQLException {
        List<List<List<String>>> results = new ArrayList<>();
        for (Peer peer : all) {
            try (Connection connection = peer.connect()) {
                assertThat(column(connection, "PRAGMA integrity_check")).containsExactly("ok");
                List<List<String>> own = new ArrayList<>();
                for (String query : QUERIES) {
                    own.add(column(connection, query));
                }
                assertThat(own.subList(0, 3))
                        .allSatisfy(rows -> assertThat(rows).hasSize(writes));
                results.add(own);
            }
            assertThat(peer.sqlRebuilds())
                    .as("repairs by snapshot, which would hide a difference")
                    .isZero();
        }
        assertThat(results).containsOnly(results.get(0));
    }

    private static void makeLeader(Peer next, List<Peer> all) {
        await("the transfer of leadership", () -> {
            for (Peer peer : all) {
                if (peer.id() != next.id() && peer.isLeader()) {
                    try {
                        peer.transferLeadership(next.id());
                    } catch (ExecutionException notYet) {
                        return false; // a new leader rejects the transfer until the target has responded to it
                    }
                }
            }
            return next.isLeader();
        });
    }

    /**
     * Opens member 0 on this JVM's class path with sqlite-jdbc replaced. The class loader stays open, because static
     * threads of the member's classes outlive the member.
     */
    private Peer onOldestSqlite(List<Integer> ports) throws Exception {
        assertThat(OLDEST_JAR).exists();
        List<URL> urls = new ArrayList<>(List.of(OLDEST_JAR.toUri().toURL()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.isEmpty() && !new File(entry).getName().startsWith("sqlite-jdbc")) {
                urls.add(Path.of(entry).toUri().toURL());
            }
        }
        ClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                return name.equals(Peer.class.getName()) ? Peer.class : super.findClass(name);
            }
        };
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            return (Peer) loader.loadClass(EmbeddedPeer.class.getName())
                    .getConstructor(Path.class, int.class, List.class)
                    .newInstance(temp, 0, ports);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
