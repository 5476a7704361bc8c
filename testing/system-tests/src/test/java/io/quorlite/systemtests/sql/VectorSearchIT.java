package io.quorlite.systemtests.sql;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.RunningCommand;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the extension sqlite-vec on three nodes. */
@RealTime
@SafetyVerdict
class VectorSearchIT {
    private static final String NEAREST = "SELECT rowid FROM item WHERE embedding MATCH '[0, 0]' AND k = 1000";

    private final Set<Integer> committed = new ConcurrentSkipListSet<>();

    static Path library() throws IOException {
        assumeTrue(Framework.DJANGO.isInstalled(), "no sqlite-vec; run .ci/install-sql-frameworks python");
        try (Stream<Path> files = Files.find(
                Framework.INSTALLED.resolve("venv/lib"), 4, (file, attributes) -> file.endsWith("vec0.so"))) {
            return files.findFirst().orElseThrow();
        }
    }

    private static void load(AgentNode node, String setting) throws Exception {
        node.ok("config", "set", setting);
        node.ok("restart");
    }

    /** Commits every second transaction. Each also rolls back to a savepoint. */
    private void write(AgentNode node, int first) throws SQLException {
        try (Connection sql = DriverManager.getConnection("jdbc:quorlite://" + node.address() + ":2379/shop?cacert="
                        + node.pki("ca.crt") + "&cert=" + node.pki("client.crt") + "&key=" + node.pki("client.key"));
                Statement statement = sql.createStatement()) {
            sql.setAutoCommit(false);
            for (int id = first; id < first + 30; id++) {
                statement.execute("INSERT INTO item(rowid, embedding) VALUES (" + id + ", '[" + id + ", 0]')");
                Savepoint savepoint = sql.setSavepoint();
                statement.execute("INSERT INTO item(rowid, embedding) VALUES (-1, '[0, 0]')");
                sql.rollback(savepoint);
                if (id % 2 == 0) {
                    sql.commit();
                    committed.add(id);
                } else {
                    sql.rollback();
                }
            }
        }
    }

    private void assertNearest(AgentNode node) throws Exception {
        assertThat(node.ok("sql", "shop", "-o", "quiet", "-c", NEAREST).out().lines())
                .map(Integer::valueOf)
                .containsExactlyElementsOf(committed);
    }

    @Test
    void findsExactlyTheCommittedVectorsAfterRollbacksAFailoverAndRestores() throws Exception {
        String setting = "storage.sqlExtensions=" + library();
        try (AgentCluster cluster = AgentCluster.create()) {
            AgentNode first = cluster.node(1);
            first.init();
            load(first, setting);
            first.ok(
                    "sql",
                    "--create",
                    "shop",
                    "-c",
                    Files.readString(ROOT.resolve("docs/guides/sql-extensions.md"))
                                    .replaceFirst("(?s).*```sql\n(CREATE VIRTUAL TABLE.*?)```.*", "$1")
                            + "DELETE FROM item");
            assertThat(first.run("sql", "shop", "-c", "SELECT load_extension('vec0')")
                            .all())
                    .contains("not supported");
            for (AgentNode other : cluster.nodes(2, 3)) {
                other.joinBy(first);
                assertThat(first.status().toString()).contains(other.name() + " lacks the SQL extension vec0 v0.1");
                load(other, setting);
            }
            first.ok("status", "--wait=ha");
            assertThat(first.status().toString()).doesNotContain("W-SQL-EXTENSIONS");

            List<FutureTask<Boolean>> writers = IntStream.rangeClosed(1, 6)
                    .mapToObj(writer -> new FutureTask<>(() -> {
                        write(cluster.node(1 + writer % 3), 100 * writer);
                        return true;
                    }))
                    .toList();
            writers.forEach(writer -> new Thread(writer).start());
            for (FutureTask<Boolean> writer : writers) {
                writer.get(5, TimeUnit.MINUTES);
            }
            AgentNode leader = cluster.leader();
            AgentNode follower = cluster.node(leader.equals(first) ? 2 : 1);
            assertNearest(follower);

            RunningCommand watch =
                    follower.begin("sql", "shop", "-c", ".watch SELECT 'rows:  ' || count(*) FROM item;");
            try {
                Waiting.until(
                        "the first result",
                        Duration.ofMinutes(1),
                        () -> watch.output().contains("rows:  90"));
                leader.kill();
                Waiting.until(
                        "a new leader",
                        Duration.ofMinutes(1),
                        () -> !Set.of("", leader.name()).contains(follower.leader()));
                write(follower, 700);
                Waiting.until(
                        "the last result",
                        Duration.ofMinutes(1),
                        () -> watch.output().contains("rows:  105"));
            } finally {
                watch.killAll();
            }
            leader.ok("start");
            assertNearest(leader);

            String backup = cluster.folder().resolve("backup").toString();
            follower.ok("backup", "create", "-f", backup);
            follower.ok("sql", "shop", "-c", "DELETE FROM item; VACUUM");
            follower.ok("restore", backup, "--yes");
            assertNearest(leader);

            AgentNode restored = cluster.node(4);
            restored.ok("restore", backup, "--name", restored.name(), "--advertise", restored.address());
            assertThat(restored.run("sql", "shop", "-c", NEAREST).all()).contains("no such module");
            load(restored, setting);
            write(restored, 800);
            assertNearest(restored);
        }
    }
}
