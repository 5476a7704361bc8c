package io.quorlite.agent.data.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.agent.cli.CommandLines;
import io.quorlite.agent.data.keys.FileKeys;
import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.admin.api.KeyWrite;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.StoreNode;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.node.internal.support.http.KeyText;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code restore} against one node. Each test uses keys and databases of its own. */
@Timeout(120)
@Full
class PartialRestoreTest {
    private static final int REQUEST_BYTES_MAX = 128 << 10;

    @TempDir
    private static Path folder;

    private static StoreNode node;
    private static MemberStore store;
    private static int files;

    private String output = "";

    @BeforeAll
    static void start() throws Exception {
        node = StoreNode.start(folder.resolve("n"), Map.of(SettingKey.MAX_REQUEST_BYTES, "128KiB"));
        store = node.store();
        put("/registry/namespaces/kube-system", "");
        put("/registry/ranges/servicenodeports", "");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void restoresPrefixAsNewWritesAndUndoesThem() throws Exception {
        put("/a/same", "1");
        put("/a/changed", "1");
        put("/a/deleted\\x00\\xff", "");
        put("/a/gone-before", "1");
        delete("/a/gone-before");
        put("/ab", "1");
        Path backup = backup();
        put("/a/changed", "2");
        delete("/a/deleted\\x00\\xff");
        put("/a/new", "2");
        put("/ab", "2");
        long same = get("/a/same").modRevision();
        long revision = store.revision();
        Map<String, String> mistake = values("/a");

        restore(ExitCode.OK, backup, "--prefix", "/a/", "--dry-run");
        assertThat(output).containsPattern("/a/\\* +1 +1 +1\n").contains("DELETES 1 key:\n  /a/new\n");
        restore(ExitCode.of(ErrorKind.USAGE), backup, "--prefix", "/a/");
        assertThat(output).contains("write 2 keys, DELETE 1 key");
        assertThat(store.revision()).isEqualTo(revision);

        restore(ExitCode.OK, backup, "--prefix", "/a/", "--yes", "-o", "json");
        Path undo = undoFile();
        assertThat(values("/a"))
                .isEqualTo(Map.of("/a/same", "1", "/a/changed", "1", "/a/deleted\\x00\\xff", "", "/ab", "2"));
        assertThat(get("/a/same").modRevision()).isEqualTo(same);
        assertThat(store.revision()).as("one revision for each write").isEqualTo(revision + 3);
        assertThat(store.status().compactRevision()).isLessThanOrEqualTo(0);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(undo)))
                .isEqualTo("rw-------");

        restore(ExitCode.OK, backup, "--prefix", "/a/");
        assertThat(output).contains("No key differs", "Nothing was changed");

        restore(ExitCode.of(ErrorKind.CORRUPTION), undo, "--prefix", "/a/", "--yes");
        restore(ExitCode.of(ErrorKind.CORRUPTION), backup, "--undo", "--yes");
        put("/a/later", "3");
        restore(ExitCode.OK, undo, "--undo", "--yes");
        mistake.put("/a/later", "3");
        assertThat(values("/a")).isEqualTo(mistake);
    }

    @Test
    void keepsNewerKeysOnRequestAndReadsEtcdSnapshots() throws Exception {
        put("/b/old", "1");
        Path snapshot = folder.resolve("etcd.db");
        EtcdSnapshot.write(backup(), snapshot);
        put("/b/old", "2");
        put("/b/new", "2");

        restore(ExitCode.OK, snapshot, "--prefix", "/b/", "--no-delete", "--yes");

        assertThat(values("/b/")).isEqualTo(Map.of("/b/old", "1", "/b/new", "2"));
    }

    @Test
    void changesNothingIfAnyPartIsMissingFromTheBackup() throws Exception {
        put("/c/old", "1");
        Path backup = backup();
        put("/c/old", "2");
        put("/c2/new", "2");
        put("/registry/namespaces/newer", "{}");
        long revision = store.revision();

        for (String missing : List.of("--prefix=/c2/", "--namespace=newer", "--database=none")) {
            restore(ExitCode.of(ErrorKind.USAGE), backup, "--prefix", "/c/", missing, "--yes");
            assertThat(output).contains("The backup has no ");
        }

        assertThat(store.revision()).isEqualTo(revision);
    }

    @ParameterizedTest
    @CsvSource({
        "--prefix=, must not be empty",
        "--namespace=a/b, not the name of a Kubernetes namespace",
        "--database=../a, not a database name",
        "--database=a --database=b --as=c, exactly one --database",
        "--no-delete, requires --prefix",
        "--as=c, requires --prefix",
        "--prefix=a --etcd-prefix=/b, requires --namespace",
        "--prefix=a --bump-revision=5, only to the restore of a whole backup",
        "--prefix=a --name=b, only to the restore of a whole backup",
        "--prefix=a --undo, cannot be used with --undo"
    })
    void rejectsOptionsBeforeOpeningTheBackup(String options, String error) {
        restore(ExitCode.of(ErrorKind.USAGE), folder.resolve("missing.db"), options.split(" ", -1));

        assertThat(output).contains(error);
    }

    @Test
    void writesNamespaceFirstAndEachDependentAfterItsOwner() throws Exception {
        // in an order of creation that no cluster has, as after an import
        put("/registry/events/shop/e", "{}");
        put("/registry/pods/shop/p", object("p", "r"));
        put("/registry/replicasets/shop/r", object("r", "d"));
        put("/registry/deployments/shop/d", object("d", "elsewhere"));
        put("/registry/secrets/shop/s", "k8s:enc:aescbc:v1:key:data");
        put("/registry/serviceaccounts/shop/default", "{}");
        put("/registry/namespaces/shop", "{}");
        List<String> order = List.of(
                "/registry/namespaces/shop",
                "/registry/serviceaccounts/shop/default",
                "/registry/deployments/shop/d",
                "/registry/replicasets/shop/r",
                "/registry/pods/shop/p",
                "/registry/secrets/shop/s",
                "/registry/events/shop/e");
        put("/registry/clusterroles/shop", "1");
        Path backup = backup();
        order.forEach(PartialRestoreTest::delete);
        put("/registry/clusterroles/shop", "2");

        restore(ExitCode.OK, backup, "--namespace", "shop", "--yes");

        assertThat(output).containsPattern("deployments +1 +0 +0\n");
        assertThat(order.stream().map(key -> get(key).modRevision()).toList()).isSorted();
        assertThat(values("/registry/clusterroles/shop")).containsValue("2");
    }

    @Test
    void refusesNamespaceThatIsBeingDeleted() throws Exception {
        String key = "/registry/namespaces/ending";
        put(key, "{}");
        Path active = backup();
        put(key, "{\"metadata\":{\"deletionTimestamp\":\"2027-01-05T14:32:00Z\"}}");
        Path terminating = backup();

        restore(ExitCode.of(ErrorKind.REFUSED_UNSAFE), active, "--namespace", "ending", "--yes");
        assertThat(output).contains("is still being deleted");
        restore(ExitCode.OK, active, "--namespace", "ending", "--while-terminating", "--yes");
        restore(ExitCode.of(ErrorKind.REFUSED_UNSAFE), terminating, "--namespace", "ending", "--yes");
        assertThat(output).contains("was already being deleted");
        assertThat(values(key)).containsValue("{}");
    }

    @Test
    void needsEtcdPrefixForSeveralApiServersAndOverrideForOtherCluster() throws Exception {
        Map<String, String> keys = new HashMap<>();
        for (String prefix : List.of("/one/", "/two/")) {
            for (String key :
                    List.of("namespaces/kube-system", "ranges/servicenodeports", "namespaces/x", "pods/x/p")) {
                keys.put(prefix + key, "1");
            }
        }
        keys.put("/big/value", "x".repeat(REQUEST_BYTES_MAX));
        keys.put("/big/small", "1");
        Path backup = folder.resolve("other.db");
        try (MemberStore other = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("other")))) {
            keys.forEach((key, value) ->
                    other.put(Op.Put.of(Bytes.utf8(key), Bytes.utf8(value))).join());
            other.backup(backup);
        }

        restore(ExitCode.of(ErrorKind.REFUSED_UNSAFE), backup, "--namespace=x", "--yes");
        restore(ExitCode.of(ErrorKind.USAGE), backup, "--namespace=x", "--other-cluster", "--yes");
        assertThat(output).contains("under /one/, /two/");
        restore(ExitCode.OK, backup, "--namespace=x", "--etcd-prefix=two", "--other-cluster", "--yes");
        assertThat(values("/one/")).isEmpty();
        assertThat(values("/two/")).containsOnlyKeys("/two/namespaces/x", "/two/pods/x/p");

        restore(ExitCode.of(ErrorKind.DEGRADED), backup, "--prefix=/big/", "--other-cluster", "--yes");
        assertThat(output).contains("requests.maxBytes", "  /big/value\n");
        assertThat(values("/big/")).containsOnlyKeys("/big/small");
    }

    @Test
    void restoresValueAtTheRequestLimit() throws Exception {
        String key = "/d/" + "k".repeat(200);
        String value = "x".repeat(REQUEST_BYTES_MAX - key.length());
        put(key, value);
        Path backup = backup();
        put(key, "2");

        restore(ExitCode.OK, backup, "--prefix=/d/", "--yes");

        assertThat(values("/d/")).isEqualTo(Map.of(key, value));
    }

    @Test
    void grantsMissingLeasesAgainInRestoreAndUndo() throws Exception {
        long kept = leased("/e/kept", 500);
        long revoked = leased("/e/revoked", 600);
        Path backup = backup();
        put("/e/kept", "1"); // the same value, without the lease
        store.revokeLease(revoked).join();
        long newer = leased("/e/newer", 700);

        restore(ExitCode.OK, backup, "--prefix=/e/", "--yes", "-o", "json");

        assertThat(get("/e/kept").lease()).isEqualTo(kept);
        assertThat(get("/e/revoked").lease()).isEqualTo(revoked);
        assertThat(store.leaseTimeToLive(revoked, false).join().grantedTtlSeconds())
                .isEqualTo(600);

        store.revokeLease(newer).join();
        restore(ExitCode.OK, undoFile(), "--undo", "--yes");

        assertThat(get("/e/newer").lease()).isEqualTo(newer);
        assertThat(store.leaseTimeToLive(newer, false).join().grantedTtlSeconds())
                .isEqualTo(700);
    }

    @Test
    void namesTheConflictsOfEachBatchAndKeepsTheOrder() throws Exception {
        List<String> keys =
                IntStream.range(1000, 1030).mapToObj(i -> "/batches/" + i).toList();
        keys.forEach(key -> put(key, "x".repeat(100_000))); // seven keys fill a batch
        Path backup = backup();
        keys.forEach(key -> put(key, "2"));
        List<String> conflicts = List.of(keys.get(0), keys.get(9), keys.get(29));

        try (KeyPlan plan = plan(backup, "/batches/")) {
            conflicts.forEach(key -> put(key, "3"));

            assertThat(plan.write(sent -> {})).isEqualTo(new KeyWriter.Outcome(27, 3, 0, conflicts, List.of()));
        }

        assertThat(keys.stream().filter(key -> !conflicts.contains(key)).map(key -> get(key).modRevision()))
                .isSorted();
    }

    @Test
    void skipsKeysThatAnotherClientWroteAfterTheComparison() throws Exception {
        String large = "/f/" + "k".repeat(200);
        for (String key : List.of("/f/changed", "/f/deleted", "/f/same-write", "/f/quiet")) {
            put(key, "1");
        }
        put(large, "x".repeat(REQUEST_BYTES_MAX - large.length()));
        Path backup = backup();
        for (String key : List.of("/f/changed", "/f/new", "/f/same-write", "/f/quiet", large)) {
            put(key, "2");
        }
        delete("/f/deleted");

        try (KeyPlan plan = plan(backup, "/f/")) {
            for (String key : List.of("/f/changed", "/f/deleted", "/f/new", large)) {
                put(key, "3");
            }
            put("/f/same-write", "1");

            assertThat(plan.write(sent -> {}).conflicts()).isEqualTo(4);
        }

        assertThat(values("/f/"))
                .isEqualTo(Map.of(
                        "/f/changed",
                        "3",
                        "/f/deleted",
                        "3",
                        "/f/new",
                        "3",
                        large,
                        "3",
                        "/f/same-write",
                        "1",
                        "/f/quiet",
                        "1"));
    }

    @Test
    void secondRunFinishesInterruptedRestore() throws Exception {
        IntStream.range(0, 2_500)
                .mapToObj(i -> store.put(Op.Put.of(Bytes.utf8("/g/" + i), Bytes.utf8("v" + i))))
                .toList()
                .forEach(CompletableFuture::join);
        Map<String, String> before = values("/g/");
        Path backup = backup();
        store.delete(new Op.DeleteRange(KeyRange.prefix(Bytes.utf8("/g/")), false))
                .join();
        long revision = store.revision();
        try (KeyPlan plan = plan(backup, "/g/")) {
            assertThatThrownBy(() -> plan.write(sent -> {
                        throw new IllegalStateException("interrupted");
                    }))
                    .hasMessage("interrupted");
        }
        assertThat(values("/g/")).hasSize(1_000);

        restore(ExitCode.OK, backup, "--prefix=/g/", "--yes");

        assertThat(values("/g/")).isEqualTo(before);
        assertThat(store.revision()).isEqualTo(revision + 2_500);
    }

    @Test
    void replacesDatabaseUnderAnOpenConnectionAndUndoesThat() throws Exception {
        try (Connection shop = store.databases().dataSource("shop").getConnection();
                Connection other = store.databases().dataSource("other").getConnection()) {
            execute(shop, "CREATE TABLE t (a); INSERT INTO t VALUES ('old')");
            execute(other, "CREATE TABLE t (a); INSERT INTO t VALUES ('old')");
            Path backup = backup();
            execute(
                    shop,
                    "DROP TABLE t; CREATE TABLE u (b); INSERT INTO u VALUES (zeroblob(1e6));"
                            + "CREATE TABLE t (x, a); INSERT INTO t VALUES (1, 'new')");
            execute(other, "UPDATE t SET a = 'new'");
            assertThat(rows(shop)).isEqualTo("new");

            restore(ExitCode.OK, backup, "--database=shop", "--dry-run");
            assertThat(output).contains("REPLACES the SQL database shop, with 1 table, 1 row");
            restore(ExitCode.OK, backup, "--database=shop", "--yes", "-o", "json");
            execute(shop, "INSERT INTO t VALUES ('later')");
            assertThat(rows(shop)).isEqualTo("old,later");
            assertThat(rows(other)).isEqualTo("new");

            restore(ExitCode.OK, undoFile(), "--undo", "--yes");
            assertThat(rows(shop)).isEqualTo("new");

            restore(ExitCode.OK, backup, "--database=shop", "--as=copy", "--yes", "-o", "json");
            assertThat(rows(shop)).isEqualTo("new");
        }
        try (Connection copy = store.databases().dataSource("copy").getConnection()) {
            assertThat(rows(copy)).isEqualTo("old");
        }
        restore(ExitCode.OK, undoFile(), "--undo", "--yes");
        assertThat(store.databases().names()).doesNotContain("copy");
    }

    @Test
    void wholeRestorePreviewsEachResourceAndIgnoresSelectionInEnvironment() throws Exception {
        put("/registry/example.com/widgets/h/a", "1");
        Path backup = backup();
        delete("/registry/example.com/widgets/h/a");
        put("/registry/minions/h", "1");
        Map<String, String> environment = Map.of("NODE_AGENT_DATABASE", "shop", "NODE_AGENT_PREFIX", "/h/");

        run(
                ExitCode.OK,
                environment,
                "restore",
                backup.toString(),
                "--endpoint",
                endpoint(),
                "--dry-run",
                "-o",
                "json");
        assertThat(result().getAsJsonObject("keyChanges").get("groups").toString())
                .contains(
                        "{\"resource\":\"nodes\",\"prefix\":\"/registry/\",\"created\":\"0\",\"changed\":\"0\",\"deleted\":\"1\"}");

        run(ExitCode.of(ErrorKind.USAGE), environment, "restore", backup.toString(), "--endpoint", endpoint());
        assertThat(output).containsPattern("widgets.example.com +1 +0 +0\n").contains("Replace the ");
    }

    @Test
    void stoppedNodePreviewsAgainstItsDataAndContinuesIfThatIsUnreadable() throws Exception {
        Path data = folder.resolve("stopped");
        Path backup = folder.resolve("stopped.db");
        try (MemberStore stopped = MemberStore.open(DatastoreConfig.inDirectory(data))) {
            stopped.put(Op.Put.of(Bytes.utf8("/registry/pods/a/b"), Bytes.utf8("1")))
                    .join();
            stopped.backup(backup);
            stopped.put(Op.Put.of(Bytes.utf8("/registry/pods/a/b"), Bytes.utf8("2")))
                    .join();
        }
        String[] dryRun = {"restore", backup.toString(), "--dry-run", "--data-dir", data.toString()};

        run(ExitCode.OK, Map.of(), dryRun);
        assertThat(output).containsPattern("pods +0 +1 +0\n");

        run(
                ExitCode.of(ErrorKind.UNREACHABLE),
                Map.of(),
                "restore",
                backup.toString(),
                "--prefix=/",
                "--no-undo",
                "--data-dir",
                data.toString());
        assertThat(output).contains("A partial restore writes to a running cluster");

        Files.writeString(data.resolve("db/quorlite.db"), "corrupt".repeat(1_000));
        run(ExitCode.OK, Map.of(), dryRun);
        assertThat(output).contains("Cannot list the changes to the keys: ");

        dryRun[4] = folder.resolve("fresh").toString();
        run(ExitCode.OK, Map.of(), dryRun);
        assertThat(output).containsPattern("pods +1 +0 +0\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null",
                "{\"change\":\"put\",\"key\":\"/i/b\"}",
                "{\"key\":\"/i/b\",\"value\":\"\"}",
                "{\"change\":\"delete\",\"key\":\"\"}",
                "{\"change\":\"put\",\"key\":\"/i/b\",\"value\":\"*\"}",
                "{\"change\":\"put\",\"key\":\"/i/b\",\"value\":\"\",\"lease\":5}"
            })
    void nodeRejectsMalformedRequestBeforeAnyWrite(String write) {
        List<KeyWrite> writes = Arrays.asList(
                new KeyWrite(KeyWrite.PUT, "/i/a", 0, "", 0, 0),
                write.equals("null") ? null : Json.read(write, KeyWrite.class));

        assertThatThrownBy(() -> target().prepareWrite(writes).run())
                .hasMessageStartingWith("The request was rejected");
        assertThat(values("/i/")).isEmpty();
    }

    private static RestoreTarget target() {
        Path socket = new DataFolder(folder.resolve("n")).adminSocket();
        return new RestoreTarget(new AdminClient(new Endpoint.Local(socket), null), Duration.ofSeconds(60));
    }

    private static KeyPlan plan(Path backup, String prefix) throws Exception {
        KeyPlan plan = new KeyPlan(target(), new ScratchSpace(folder, 0));
        try (FileKeys keys = FileKeys.open(backup, Bytes.EMPTY)) {
            plan.compare(
                    keys,
                    new KeySelection(List.of(Bytes.utf8(prefix)), List.of(), List.of(), Set.of()),
                    true,
                    () -> {});
        }
        return plan;
    }

    private static String endpoint() {
        return "unix://" + new DataFolder(folder.resolve("n")).adminSocket();
    }

    private void restore(ExitCode expected, Path source, String... options) {
        List<String> line = new ArrayList<>(List.of("restore", source.toString(), "--endpoint", endpoint()));
        line.addAll(List.of(options));
        run(expected, Map.of("NODE_AGENT_UNDO_DIR", folder.toString()), line.toArray(String[]::new));
    }

    private void run(ExitCode expected, Map<String, String> environment, String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter both = new PrintWriter(text);
        int exitCode =
                CommandLines.execute(environment, parser -> parser.setOut(both).setErr(both), arguments);
        output = text.toString();
        assertThat(new ExitCode(exitCode)).as(output).isEqualTo(expected);
    }

    private JsonObject result() {
        return JsonParser.parseString(output.lines().reduce("", (first, last) -> last))
                .getAsJsonObject();
    }

    private Path undoFile() {
        return Path.of(result().get("undoFile").getAsString());
    }

    private static Path backup() throws IOException {
        Path file = folder.resolve("backup-" + ++files + ".db");
        store.backup(file);
        return file;
    }

    private static String object(String uid, String owner) {
        return "{\"metadata\":{\"uid\":\"" + uid + "\",\"ownerReferences\":[{\"uid\":\"" + owner + "\"}]}}";
    }

    private static void put(String key, String value) {
        store.put(Op.Put.of(KeyText.parse(key), Bytes.utf8(value))).join();
    }

    private static long leased(String key, long ttlSeconds) {
        long lease = store.grantLease(0, ttlSeconds).join().id();
        store.put(Op.Put.of(Bytes.utf8(key), Bytes.utf8("1"), lease)).join();
        return lease;
    }

    private static void delete(String key) {
        store.delete(new Op.DeleteRange(KeyRange.single(KeyText.parse(key)), false))
                .join();
    }

    private static List<KeyValue> read(KeyRange range) {
        return store.range(Op.Range.of(range), ReadLevel.LINEARIZABLE).join().kvs();
    }

    private static KeyValue get(String key) {
        return read(KeyRange.single(Bytes.utf8(key))).get(0);
    }

    private static Map<String, String> values(String prefix) {
        Map<String, String> values = new TreeMap<>();
        for (KeyValue kv : read(KeyRange.prefix(Bytes.utf8(prefix)))) {
            values.put(KeyText.of(kv.key()), new String(kv.valueArray(), StandardCharsets.UTF_8));
        }
        return values;
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String rows(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT group_concat(a) FROM t")) {
            row.next();
            return row.getString(1);
        }
    }
}
