package io.quorlite.node.internal.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.data.keys.NodeKeys;
import io.quorlite.agent.sql.kvsql.KeyTables;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.admin.server.AdminServer;
import io.quorlite.node.internal.admin.server.Routes;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The tables that {@code sql --kv} opens, over a real store and its admin API. */
@Timeout(120)
class KeyRowsTest {
    private static final KeyTables.Progress SILENT = new KeyTables.Progress() {
        @Override
        public void copied(long keys, long bytes) {}

        @Override
        public void done() {}
    };

    @TempDir
    Path folder;

    private MemberStore store;
    private AdminServer server;
    private KeyTables tables;

    @BeforeEach
    void open() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
        Routes routes = new Routes();
        KeyRows.add(routes, store);
        server = new AdminServer(routes);
        server.listen(folder.resolve("s"));
        tables = tables("", 0);
    }

    @AfterEach
    void close() throws Exception {
        tables.close();
        server.close();
        store.close();
    }

    private KeyTables tables(String prefix, long revision) throws Exception {
        AdminClient client = new AdminClient(new Endpoint.Local(folder.resolve("s")), null);
        return KeyTables.open(new NodeKeys(client, prefix, Duration.ofSeconds(60)), revision, SILENT);
    }

    private void put(String key, String value) {
        store.put(Op.Put.of(Bytes.utf8(key), Bytes.utf8(value))).join();
    }

    private void delete(KeyRange keys) {
        store.delete(new Op.DeleteRange(keys, false)).join();
    }

    private static List<String> ask(KeyTables tables, String sql) throws Exception {
        tables.prepare(List.of(sql.split("\\W+")));
        List<String> rows = new ArrayList<>();
        try (Statement statement = tables.connection().createStatement();
                ResultSet found = statement.executeQuery(sql)) {
            while (found.next()) {
                rows.add(found.getString(1));
            }
        }
        return rows;
    }

    @Test
    void eachStatementSeesCurrentKeys() throws Exception {
        String all = "SELECT key || '=' || value || '@' || mod_revision FROM kv ORDER BY key";
        put("a", "1");
        put("b", "2");
        assertThat(ask(tables, all)).containsExactly("a=1@2", "b=2@3");

        put("b", "3");
        put("c", "4");
        delete(KeyRange.single(Bytes.utf8("a")));

        assertThat(ask(tables, all)).containsExactly("b=3@4", "c=4@5");
        store.compact(6, true).join();
        put("d", "5");
        put("d", "6");
        store.compact(8, true).join();
        assertThat(ask(tables, all)).as("after a gap in what is known").containsExactly("b=3@4", "c=4@5", "d=6@8");
        try (KeyTables some = tables("c", 0)) {
            assertThat(ask(some, all)).containsExactly("c=4@5");
        }
    }

    @Test
    void historyStartsWithKeysAtCompactionRevision() throws Exception {
        String all = "SELECT mod_revision || ' ' || change || ' ' || key || coalesce('=' || value, '') FROM history";
        put("a", "1");
        put("a", "2");
        put("b", "1");
        store.compact(3, true).join();
        delete(KeyRange.single(Bytes.utf8("a")));

        assertThat(ask(tables, all)).containsExactly("3 put a=2", "4 put b=1", "5 delete a");
        put("b", "2");
        assertThat(ask(tables, all)).hasSize(4).endsWith("6 put b=2");
    }

    @Test
    void readsKeysAtEarlierRevisionUnlessCompacted() throws Exception {
        put("a", "1");
        put("a", "2");
        store.compact(2, true).join();

        try (KeyTables old = tables("", 2)) {
            assertThat(ask(old, "SELECT value FROM kv")).containsExactly("1");
        }
        try (KeyTables older = tables("", 1)) {
            assertThatThrownBy(() -> ask(older, "SELECT value FROM kv")).hasMessageContaining("compacted");
        }
    }

    /** Neither the client nor the node may wait for a revision that could be hours away. */
    @Test
    void rejectsFutureRevision() throws Exception {
        put("a", "1");

        try (KeyTables future = tables("", 100)) {
            assertThatThrownBy(() -> ask(future, "SELECT value FROM kv"))
                    .hasMessageContaining("the current revision is 2");
        }
        AdminClient client = new AdminClient(new Endpoint.Local(folder.resolve("s")), null);
        assertThatThrownBy(() -> client.call("GET", KeyRows.CHANGES + "?from=100", null, Duration.ofSeconds(60)))
                .hasMessageContaining("the current revision is 2");
    }

    /** Covers both a key set and a single revision that are larger than one page. */
    @Test
    void pagingDeliversEveryRowExactlyOnce() throws Exception {
        int keys = 700;
        List<CompletableFuture<?>> puts = new ArrayList<>();
        for (int i = 0; i < keys; i++) {
            Bytes key = Bytes.utf8("/" + i + "/" + "/".repeat(4_000));
            puts.add(store.put(Op.Put.of(key, Bytes.wrap(new byte[] {0, (byte) i, (byte) 0xff}))));
        }
        CompletableFuture.allOf(puts.toArray(new CompletableFuture<?>[0])).join();

        assertThat(ask(tables, "SELECT count(*) || typeof(value) FROM kv GROUP BY typeof(value)"))
                .containsExactly(keys + "blob");
        delete(KeyRange.prefix(Bytes.utf8("/")));

        assertThat(ask(tables, "SELECT count(*) FROM kv")).containsExactly("0");
        assertThat(ask(tables, "SELECT count(*) || change FROM history GROUP BY change ORDER BY change"))
                .containsExactly(keys + "delete", keys + "put");
    }

    @Test
    void userViewsSeeCurrentKeys() throws Exception {
        String view = "CREATE TEMP VIEW mine AS SELECT key FROM kv";
        tables.prepare(List.of(view.toLowerCase(Locale.ROOT).split("\\W+")));
        try (Statement statement = tables.connection().createStatement()) {
            statement.execute(view);
        }
        tables.cancel(); // a late cancel must not affect the next statement
        put("a", "1");

        assertThat(ask(tables, "SELECT key FROM mine")).containsExactly("a");
    }

    @Test
    void rejectsWritesToKeyTables() throws Exception {
        put("a", "1");

        assertThatThrownBy(() -> ask(tables, "DELETE FROM kv")).hasMessageContaining("cannot modify kv");
        assertThat(store.revision()).isEqualTo(2);
    }
}
