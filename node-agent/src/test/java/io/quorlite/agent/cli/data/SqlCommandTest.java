package io.quorlite.agent.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.migration.backup.TestEncryption;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.testing.Full;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests SQL queries over the keys when no node is running. */
@Timeout(120)
class SqlCommandTest {
    private static final String KEYS = "SELECT resource, name, value->>'$.spec.size' AS size FROM kv";
    private static final String FOUND = "resource,name,size\nwidgets.example.com,w1,3\n";

    @TempDir
    Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private Path backup;

    @BeforeEach
    void store() throws Exception {
        backup = folder.resolve("monday.db");
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")))) {
            for (String size : List.of("1", "3")) {
                store.put(Op.Put.of(
                                Bytes.utf8("/registry/example.com/widgets/demo/w1"),
                                Bytes.utf8("{\"kind\":\"Widget\",\"spec\":{\"size\":" + size + "}}")))
                        .join();
            }
            store.backup(backup);
        }
    }

    private int sql(Object... arguments) {
        List<String> line = new ArrayList<>(List.of("sql", "--kv", "--mode", "csv"));
        Arrays.stream(arguments).map(String::valueOf).forEach(line::add);
        return CommandLines.execute(
                Map.of(),
                parser -> parser.setOut(new PrintWriter(out)).setErr(new PrintWriter(err)),
                line.toArray(String[]::new));
    }

    @Test
    void readsDirectoryOfStoppedNode() throws Exception {
        assertThat(sql("--data-dir", folder.resolve("data"), "-c", KEYS))
                .as("it may be about to start, and could not while its directory is read")
                .isEqualTo(3);
        assertThat(err.toString()).contains("--stopped");
        assertThat(sql("--data-dir", folder.resolve("data"), "--stopped", "-c", KEYS))
                .as(err.toString())
                .isZero();

        assertThat(out).hasToString(FOUND);
        assertThat(err.toString())
                .contains("The node is not running.")
                .contains("up to revision 3")
                .doesNotContain("Raft log");
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")))) {
            assertThat(store.revision()).isEqualTo(3);
            assertThat(sql("--data-dir", folder.resolve("data"), "--stopped", "-c", KEYS))
                    .isEqualTo(9);
            assertThat(err.toString()).contains("starting or stopping");
        }
    }

    /** A node commits its key database periodically, so after a kill the Raft log can be ahead. */
    @Test
    void showsEntriesThatAreOnlyInLogOfKilledNode() throws Exception {
        Path database = folder.resolve("data/db/quorlite.db");
        Path before = Files.copy(database, folder.resolve("before.db"));
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")))) {
            store.put(Op.Put.of(Bytes.utf8("later"), Bytes.utf8("1"))).join();
        }
        Files.copy(before, database, StandardCopyOption.REPLACE_EXISTING);

        assertThat(sql("--data-dir", folder.resolve("data"), "--stopped", "-c", "SELECT key, value FROM kv"))
                .as(err.toString())
                .isZero();

        assertThat(out.toString()).contains("later");
        assertThat(err.toString()).contains("up to revision 4").doesNotContain("may lack");
    }

    @Test
    @Full
    void stoppedMemberWithOtherVotersNeedsStale() throws Exception {
        Path member;
        try (LoopbackCluster cluster = new LoopbackCluster(folder.resolve("cluster"), config -> {}).startAll()) {
            LoopbackCluster.put(cluster.member(0), "key", "acknowledged");
            member = folder.resolve("cluster/n0");
        }

        assertThat(sql("--data-dir", member, "--stopped", "-c", "SELECT key, value FROM kv"))
                .isEqualTo(5);
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).contains("other voters", "--stale");

        assertThat(sql("--data-dir", member, "--stopped", "--stale", "-c", "SELECT key, value FROM kv"))
                .isZero();
        assertThat(out.toString()).contains("acknowledged");
    }

    @Test
    @Full
    void readsBackupsAndEtcdSnapshots() throws Exception {
        Path secret = Files.writeString(folder.resolve("pass"), "only my notebook knows\n");
        Path encrypted = folder.resolve("monday.db.enc");
        TestEncryption.encrypt(backup, encrypted, Passphrase.in(secret));
        Path snapshot = folder.resolve("etcd.db");
        EtcdSnapshot.write(backup, snapshot);

        assertThat(sql("--backup", backup, "-c", KEYS)).as(err.toString()).isZero();
        assertThat(sql("--backup", encrypted, "--passphrase-file", secret, "-c", KEYS))
                .isZero();
        assertThat(sql("--backup", snapshot, "-c", KEYS)).isZero();
        assertThat(out).hasToString(FOUND.repeat(3));

        out.getBuffer().setLength(0);
        assertThat(sql("--backup", backup, "--revision", 2, "-o", "quiet", "-c", KEYS))
                .isZero();
        assertThat(out).hasToString("widgets.example.com,w1,1\n");
        assertThat(sql("--backup", secret, "-c", KEYS)).as("no backup").isEqualTo(11);
    }

    @Test
    void subcommandInheritsDataDirectoryOption() {
        Path named = folder.resolve("another");
        for (List<String> words : List.of(
                List.of("sql", "--data-dir", named.toString(), "list"),
                List.of("upgrade", "--data-dir", named.toString(), "finalize", "--yes"))) {
            err.getBuffer().setLength(0);
            int exitCode = CommandLines.execute(
                    Map.of(), parser -> parser.setErr(new PrintWriter(err)), words.toArray(String[]::new));

            assertThat(exitCode).isEqualTo(3);
            assertThat(err.toString()).contains(named.toString());
        }
    }

    @Test
    void timeoutOptionLimitsTheWaitForAConnection() throws Exception {
        DataFolder node = new DataFolder(folder.resolve("unresponsive"));
        Files.createDirectories(node.etcdSocket().getParent());
        try (ServerSocketChannel neverAccepts = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            neverAccepts.bind(UnixDomainSocketAddress.of(node.etcdSocket()));
            String directory = folder.resolve("unresponsive").toString();

            assertThat(typed("sql", "-c", "SELECT 1", "--timeout", "1s", "--data-dir", directory))
                    .isEqualTo(3);
        }
        assertThat(err.toString()).contains("no response within 1 s");
    }

    private int typed(String... words) {
        return CommandLines.execute(
                Map.of("NODE_AGENT_DATABASE", "shop"), parser -> parser.setErr(new PrintWriter(err)), words);
    }

    @Test
    void opensDatabaseNamedLikeSubcommand() {
        String nowhere = folder.resolve("nowhere").toString();
        for (String name : List.of("list", "import", "export", "drop")) {
            assertThat(typed("sql", "--database", name, "-c", "SELECT 1", "--data-dir", nowhere))
                    .as("it looks for the node")
                    .isEqualTo(3);
        }
        assertThat(typed("sql", "--database", "list", "shop")).isEqualTo(2);
        assertThat(err.toString()).contains("Specify only one database, not both shop and list");
    }

    @Test
    void commandLineOverridesDatabaseFromEnvironment() {
        assertThat(typed("sql", "--kv", "--backup", backup.toString(), "-c", "SELECT 1"))
                .as(err.toString())
                .isZero();
    }

    @Test
    void sqlErrorExitsWithUsageCode() {
        assertThat(sql("--backup", backup, "-c", "SELECT nope FROM kv")).isEqualTo(2);
        assertThat(err).hasToString("no such column: nope\n");
    }
}
