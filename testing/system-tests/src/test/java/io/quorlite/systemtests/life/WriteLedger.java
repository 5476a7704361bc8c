package io.quorlite.systemtests.life;

import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;

/**
 * The acknowledged writes that the product still owes. Each is a unique word, as a value or an SQL row. Not
 * thread-safe.
 */
final class WriteLedger {
    /** The acknowledged writes, except those that were destroyed or that a message has named as lost. */
    final Set<String> owed = new TreeSet<>();

    /** The writes that were ever seen in a timeline. They stay owed even if pruning deletes them. */
    final Set<String> uploaded = new HashSet<>();

    /**
     * The writes of an unfinished restore into a running cluster. Its upload has put them into the bytes of the
     * cluster's timeline, although that timeline does not restore them.
     */
    final Set<String> staged = new HashSet<>();

    private final Set<String> filed = new HashSet<>(); // the writes that were ever seen in a backup file
    private final Map<String, Set<String>> byTimeline = new HashMap<>();
    private final StoredWrites stored;
    private int count;

    WriteLedger(StoredWrites stored) {
        this.stored = stored;
    }

    /** Writes an SQL row and then a key, so that the store's revision stands for both. Returns its value. */
    String write(MemberStore store) throws Exception {
        String number = String.format(Locale.ROOT, "%04d", count++);
        if (!store.databases().names().contains("app")) {
            store.databases().create("app").get();
        }
        try (Connection connection = store.databases().dataSource("app").getConnection();
                Statement sql = connection.createStatement()) {
            sql.execute("CREATE TABLE IF NOT EXISTS t(v)");
            sql.execute("INSERT INTO t VALUES ('life-row-" + number + "')");
        }
        owed.add("life-row-" + number);
        String value = "life-value-" + number;
        store.put(Op.Put.of(Bytes.utf8(keyOf(value)), Bytes.utf8(value))).get();
        owed.add(value);
        return value;
    }

    private static String keyOf(String value) {
        return value.replace("value", "key");
    }

    static Set<String> servedBy(MemberStore store) throws ExecutionException, InterruptedException, SQLException {
        Set<String> served = new TreeSet<>();
        store.range(Op.Range.of(KeyRange.all(), 0, 0), ReadLevel.LINEARIZABLE)
                .get()
                .kvs()
                .forEach(one -> served.add(new String(one.value().unsafeArray(), StandardCharsets.UTF_8)));
        for (String name : store.databases().names()) { // a salvage may have renamed the database
            try (Connection connection = store.databases().dataSource(name).getConnection();
                    Statement sql = connection.createStatement();
                    ResultSet rows = sql.executeQuery("SELECT v FROM t")) {
                while (rows.next()) {
                    served.add(rows.getString(1));
                }
            }
        }
        return served;
    }

    void noteBackups() throws IOException {
        stored.byTimeline().forEach((number, writes) -> {
            uploaded.addAll(writes);
            byTimeline.computeIfAbsent(number, unused -> new HashSet<>()).addAll(writes);
        });
        filed.addAll(stored.inBackupFiles(name -> true));
    }

    /** Gives up the writes that never reached a backup, after all disks but those of {@code survivors} are gone. */
    void disksLost(List<SiteHost> survivors) throws IOException {
        noteBackups();
        Set<String> applied = new HashSet<>();
        for (SiteHost host : survivors) {
            applied.addAll(stored.appliedOn(host));
        }
        owed.removeIf(write -> !uploaded.contains(write) && !filed.contains(write) && !applied.contains(write));
    }

    /** Gives up the writes that are neither {@code served} nor uploaded, if the output of a salvage has named them. */
    void salvaged(String output, Set<String> served) {
        boolean unidentified = output.contains("lists the keys that differ");
        owed.removeIf(write -> !served.contains(write)
                && !uploaded.contains(write)
                && (unidentified || output.contains(write.contains("row") ? "--database app" : keyOf(write))));
    }

    /** Gives up the other cluster's writes, if a restore has warned that two clusters have written to its timeline. */
    void restored(String output, Set<String> served) {
        for (var mixed :
                SiteOperator.find("Check the restored data, because two clusters .*? timeline (\\d+)", output)) {
            named(byTimeline.getOrDefault(mixed.group(1), Set.of()), served);
        }
    }

    /** Gives up the writes that a message has named, except for those that are to be {@code kept}. */
    void named(Set<String> writes, Set<String> kept) {
        owed.removeIf(write -> writes.contains(write) && (!kept.contains(write) || staged.contains(write)));
    }
}
