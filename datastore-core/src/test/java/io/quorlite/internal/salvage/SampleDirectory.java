package io.quorlite.internal.salvage;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.testing.Directories;
import io.quorlite.testing.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** The directories of a single node after a kill and after a clean stop, and the data that its clients had written. */
final class SampleDirectory {
    static final List<String> DATABASES = List.of("shop", "stock");

    final Path killed;
    final Path stopped;
    final Map<Bytes, KeyValue> keys = new TreeMap<>();

    /** Every value that was ever written, after its key. */
    final Set<List<Bytes>> written = new HashSet<>();

    final Map<String, List<String>> rows = new TreeMap<>();

    /** @param large whether the database is large enough to have a saved key index */
    SampleDirectory(Path parent, long seed, boolean large) throws Exception {
        killed = parent.resolve("killed-" + seed);
        stopped = parent.resolve("stopped-" + seed);
        Random random = new Random(seed);
        try (MemberStore store = open(stopped)) {
            for (String name : DATABASES) {
                store.databases().create(name).join();
                sql(store, name, "CREATE TABLE orders (text)");
                rows.put(name, new ArrayList<>());
            }
            store.grantLease(7, 3600).join();
            write(store, random, large ? 700 : 150, large ? 70_000 : 20_000);
        }
        try (MemberStore store = open(stopped)) {
            store.compact(large ? 40 : store.revision() - 20, true).join();
            write(store, random, 150, 20_000);
            store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE)
                    .join()
                    .kvs()
                    .forEach(kv -> keys.put(kv.key(), kv));
            Polling.await("the reserve file", () -> Files.exists(stopped.resolve("reserve")));
            Directories.copyRunning(stopped, killed);
        }
    }

    private void write(MemberStore store, Random random, int count, int valueBytesMax) throws SQLException {
        for (int i = 1; i <= count; i++) {
            Bytes key = Bytes.utf8("/key/" + random.nextInt(120));
            Bytes value = Bytes.utf8(
                    random.nextLong() + "v".repeat(random.nextInt(random.nextBoolean() ? 300 : valueBytesMax)));
            written.add(List.of(key, value));
            Op change = random.nextInt(10) == 0
                    ? new Op.DeleteRange(KeyRange.single(key), false)
                    : Op.Put.of(key, value, random.nextInt(10) == 0 ? 7 : 0);
            store.txn(
                            new Txn(
                                    random.nextInt(5) == 0
                                            ? List.of(Compare.value(key, Compare.Relation.NOT_EQUAL, value))
                                            : List.of(),
                                    List.of(change),
                                    List.of()),
                            ReadLevel.LINEARIZABLE)
                    .join();
            if (i % 4 == 0) {
                String name = DATABASES.get(random.nextInt(DATABASES.size()));
                String text = random.nextLong() + "t".repeat(random.nextInt(3_000));
                sql(store, name, "INSERT INTO orders VALUES ('" + text + "')");
                Objects.requireNonNull(rows.get(name)).add(text);
            }
            if (i % 55 == 0) {
                DatastoreAccess.node(store).replication().compactLog().join();
            }
        }
    }

    static MemberStore open(Path directory) throws IOException {
        MemberStore store = MemberStore.open(DatastoreConfig.builder(directory)
                .logSegmentBytes(512 << 10)
                .logTailEntries(5)
                .build());
        Polling.await(
                "the replay",
                () -> store.terminated().isDone()
                        || store.checkLinearizable()
                                .handle((revision, failure) -> failure == null)
                                .join());
        return store;
    }

    static List<String> sql(MemberStore store, String database, String sql) throws SQLException {
        List<String> found = new ArrayList<>();
        try (Connection connection = store.databases().dataSource(database).getConnection();
                Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                try (ResultSet row = statement.getResultSet()) {
                    while (row.next()) {
                        found.add(row.getString(1));
                    }
                }
            }
        }
        return found;
    }
}
