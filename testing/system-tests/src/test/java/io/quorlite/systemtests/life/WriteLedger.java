package io.quorlite.systemtests.life;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.data.backup.format.Envelope;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The acknowledged writes that the product still owes. Each write is a unique word, as a key or an SQL row. The ledger
 * finds the words in the target's bytes, so it does not depend on the product's choice of a timeline. Not thread-safe.
 */
final class WriteLedger {
    private static final Pattern WORD = Pattern.compile("life-(key|row)-\\d{4}");

    /** The acknowledged writes, except those that were destroyed or that a message has named as lost. */
    final Set<String> owed = new TreeSet<>();

    private final Path target;
    private final Set<String> uploaded = new HashSet<>();
    private int count;

    WriteLedger(Path target) {
        this.target = target;
    }

    /** Writes an SQL row and then a key, so that the store's revision stands for both. */
    void write(Datastore store) throws Exception {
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
        store.put(Op.Put.of(Bytes.utf8("life-key-" + number), Bytes.utf8("value " + number)))
                .get();
        owed.add("life-key-" + number);
    }

    static Set<String> servedBy(Datastore store) throws ExecutionException, InterruptedException, SQLException {
        Set<String> served = new TreeSet<>();
        store.range(Op.Range.of(KeyRange.all(), 0, 0), ReadLevel.LINEARIZABLE)
                .get()
                .kvs()
                .forEach(one -> served.add(new String(one.key().unsafeArray(), StandardCharsets.UTF_8)));
        if (store.databases().names().contains("app")) {
            try (Connection connection = store.databases().dataSource("app").getConnection();
                    Statement sql = connection.createStatement();
                    ResultSet rows = sql.executeQuery("SELECT v FROM t")) {
                while (rows.next()) {
                    served.add(rows.getString(1));
                }
            }
        }
        return served;
    }

    /** Notes the writes in the target, which stay owed even if pruning deletes them. */
    void noteUploads() throws IOException {
        byTimeline().values().forEach(uploaded::addAll);
    }

    Map<String, Set<String>> byTimeline() throws IOException {
        Map<String, Set<String>> all = new TreeMap<>(Map.of("1", inTimeline("1")));
        for (Path timeline : list(target.resolve("timelines"))) {
            String number = timeline.getFileName().toString();
            all.put(number, inTimeline(number));
        }
        return all;
    }

    /** Gives up the writes that never reached the target, after the disks that had them are gone. */
    void disksLost() throws IOException {
        noteUploads();
        owed.retainAll(uploaded);
    }

    /** Gives up the writes that are not {@code served}, and whose loss the output of a salvage has named. */
    void salvaged(String output, Set<String> served) {
        boolean unidentified = output.contains("lists the keys that differ");
        owed.removeIf(write -> !served.contains(write)
                && (unidentified || output.contains(write.contains("row") ? "--database app" : write)));
    }

    /** Gives up the writes that a message has named, except for those that are to be {@code kept}. */
    void named(Set<String> writes, Set<String> kept) {
        owed.removeIf(write -> writes.contains(write) && !kept.contains(write));
    }

    /** Returns the writes in the timelines that {@code message} offers, which exclude the cluster's own. */
    Set<String> inTimelinesOf(String message) throws IOException {
        Set<String> writes = new TreeSet<>();
        for (String number : Pattern.compile("(?<!has |that |after )timeline (\\d+)")
                .matcher(message)
                .results()
                .map(one -> one.group(1))
                .distinct()
                .toList()) {
            writes.addAll(inTimeline(number));
        }
        return writes;
    }

    /** Returns the writes in a timeline's objects, or none if the timeline has no base backup. */
    Set<String> inTimeline(String number) throws IOException {
        Path folder = folder(number);
        Set<String> writes = new TreeSet<>();
        for (String kind :
                list(folder.resolve("bases")).isEmpty() ? List.<String>of() : List.of("segments/", "bases/")) {
            for (Path object : list(folder.resolve(kind))) {
                String context = kind
                        + (kind.equals("bases/")
                                ? ""
                                : object.getFileName().toString().substring(0, 19));
                try (InputStream in = Envelope.of(null).unwrap(Files.newInputStream(object), context)) {
                    WORD.matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1))
                            .results()
                            .forEach(word -> writes.add(word.group()));
                } catch (NoSuchFileException pruned) {
                    continue; // a later base backup has the writes
                }
            }
        }
        return writes;
    }

    void loseLastSegment(String number) throws IOException {
        List<Path> segments = list(folder(number).resolve("segments"));
        if (!segments.isEmpty()) {
            Files.delete(Collections.max(segments));
        }
    }

    private Path folder(String number) {
        return number.equals("1") ? target : target.resolve("timelines").resolve(number);
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.getFileName().toString().matches("\\d+|\\d.*-r\\d+"))
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }
}
