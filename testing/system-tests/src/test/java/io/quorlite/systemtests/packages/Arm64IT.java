package io.quorlite.systemtests.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Diagnostics;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An emulated node of the arm64 archive beside x86-64 nodes. Starting an emulated JVM is slow, so one test covers all
 * steps, and only the commands that process data themselves are emulated.
 */
@RealTime
@SafetyVerdict
class Arm64IT {
    /** A short log makes a joining node need a snapshot. The election timeout allows for the emulator's pauses. */
    private static final String[] SETTINGS = {
        "--snapshot-entries", "50", "--log-tail-entries", "25", "--election-timeout", "5s"
    };

    private static final int KEYS = 120;
    private static final int ROWS = 400;
    private static final String SNAPSHOT_INSTALLED = "installed a snapshot";

    /**
     * Fills a table with values of every storage class, overflow pages, free pages and an index on text beyond ASCII.
     */
    private static final String FILL = """
            CREATE TABLE %1$s (id INTEGER PRIMARY KEY, big INTEGER, fraction REAL, name TEXT, body BLOB);
            CREATE INDEX %1$s_name ON %1$s (name COLLATE NOCASE);
            WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %2$d)
              INSERT INTO %1$s SELECT i, random(), exp(i / 7.0), char(60 + i, 20000 - i), randomblob(i * 30) FROM n;
            UPDATE %1$s SET big = -id, body = NULL WHERE id %% 3 = 0;
            DELETE FROM %1$s WHERE id %% 2 = 0""";

    @TempDir
    Path tree;

    private final Map<String, Long> acknowledged = new TreeMap<>();

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void snapshotsSqlPagesAndBackupsCrossBetweenCpus() throws Exception {
        EmulatedArchive archive = EmulatedArchive.unpack(tree);
        try (AgentCluster cluster = AgentCluster.create()) {
            Diagnostics.saveOnFailure(cluster, () -> {
                replicate(archive, cluster);
                backUpAndRestore(archive, cluster);
            });
        }
    }

    private void replicate(EmulatedArchive archive, AgentCluster cluster) throws Exception {
        AgentNode x86 = cluster.node(1);
        AgentNode arm = cluster.node(2);
        AgentNode late = cluster.node(3);
        x86.init(SETTINGS);
        writeAsLeader(x86, "before_join");

        archive.ok(arm, arm.joining(x86.token(), SETTINGS));
        archive.assertRuns(arm);
        writeAsLeader(x86, "by_x86");
        arm.ok("move-leader", arm.name());
        writeAsLeader(arm, "by_arm");

        late.joinBy(arm, SETTINGS);
        assertThat(arm.leader()).as("the sender of the snapshot").isEqualTo(arm.name());
        cluster.awaitSameHash();
        for (AgentNode node : cluster.nodes()) {
            node.awaitHas(acknowledged);
            // A repair would hide pages that were replicated wrongly.
            assertThat(log(node)).doesNotContain("corrupt", "diverged", "needs a snapshot");
        }
        assertThat(log(arm)).containsOnlyOnce(SNAPSHOT_INSTALLED);
        assertThat(log(late)).contains(SNAPSHOT_INSTALLED);
        assertThat(log(x86)).doesNotContain(SNAPSHOT_INSTALLED);
    }

    private void backUpAndRestore(EmulatedArchive archive, AgentCluster cluster) throws Exception {
        AgentNode x86 = cluster.node(1);
        AgentNode arm = cluster.node(2);
        AgentNode late = cluster.node(3);
        String rows = rows(x86);
        assertThat(rows(arm)).isEqualTo(rows);
        assertThat(rows(late)).isEqualTo(rows);

        // An encrypted backup is also compressed, so it needs zstd's native library.
        String passphrase = "--passphrase-file="
                + Files.writeString(cluster.folder().resolve("passphrase"), "correct horse battery staple\n");
        String ofArm = cluster.folder().resolve("arm.db.enc").toString();
        String ofX86 = cluster.folder().resolve("x86.db.enc").toString();
        archive.ok(arm, "backup", "create", "-f", ofArm, passphrase);
        x86.ok("backup", "create", "-f", ofX86, passphrase);

        for (AgentNode node : List.of(late, x86, arm)) {
            node.ok("stop"); // checkpoints the WAL
        }
        assertThat(sqlFile(arm)).hasSameBinaryContentAs(sqlFile(x86)).hasSameBinaryContentAs(sqlFile(late));
        assertThat(Files.size(sqlFile(arm))).isGreaterThan(1 << 20);

        AgentNode onX86 = cluster.node(4);
        onX86.ok("restore", ofArm, passphrase, "--name", onX86.name(), "--advertise", onX86.address());
        assertRestored(onX86, rows);
        AgentNode onArm = cluster.node(5);
        archive.ok(onArm, "restore", ofX86, passphrase, "--name", onArm.name(), "--advertise", onArm.address());
        archive.assertRuns(onArm);
        assertRestored(onArm, rows);
    }

    /** Writes a table and keys through the leader, and checks that its term has not changed meanwhile. */
    private void writeAsLeader(AgentNode leader, String table) throws Exception {
        Waiting.until(
                leader.name() + " to lead",
                Duration.ofSeconds(60),
                () -> leader.leader().equals(leader.name()));
        awaitConnection(leader);
        String term = leader.status().get("term").getAsString();
        leader.ok("sql", "--create", "app", "-c", FILL.formatted(table, ROWS));
        for (int i = 0; i < KEYS; i++) {
            String key = "/" + table + "/é" + i;
            acknowledged.put(key, EtcdClients.put(leader.channel(), key, "value " + i));
        }
        assertThat(leader.status().get("term").getAsString()).isEqualTo(term);
    }

    private void assertRestored(AgentNode node, String rows) throws Exception {
        awaitConnection(node);
        assertThat(node.stored()).isEqualTo(acknowledged);
        assertThat(rows(node)).isEqualTo(rows);
        node.ok("sql", "app", "-c", FILL.formatted("after_restore", 10));
        node.ok("stop");
    }

    /** The first TLS handshake of an emulated JVM can take longer than the deadline of a request. */
    private static void awaitConnection(AgentNode node) throws Exception {
        ManagedChannel channel = node.channel();
        Waiting.until(
                "a connection to " + node.name(),
                Duration.ofMinutes(2),
                () -> channel.getState(true) == ConnectivityState.READY);
    }

    /** Returns all rows as text, after this node's SQLite has checked the file and the order of its indexes. */
    private static String rows(AgentNode node) throws Exception {
        assertThat(node.ok("sql", "app", "--mode=csv", "-c", "PRAGMA integrity_check")
                        .out()
                        .lines())
                .containsExactly("integrity_check", "ok");
        String all = "SELECT * FROM before_join UNION ALL SELECT * FROM by_x86 UNION ALL SELECT * FROM by_arm";
        String rows = node.ok(
                        "sql",
                        "app",
                        "--mode=csv",
                        "-c",
                        "SELECT id, big, fraction, hex(name), hex(body) FROM (" + all + ")")
                .out();
        assertThat(rows).hasLineCount(1 + 3 * ROWS / 2);
        return rows;
    }

    private static Path sqlFile(AgentNode node) throws IOException {
        try (Stream<Path> files = Files.list(node.directory().resolve("db/sql"))) {
            List<Path> databases =
                    files.filter(file -> file.toString().endsWith(".db")).toList();
            assertThat(databases).hasSize(1);
            return databases.get(0);
        }
    }

    private static String log(AgentNode node) throws IOException {
        return Files.readString(node.directory().resolve("node.log"));
    }
}
