package io.quorlite.internal.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.storage.directory.RestoreRevision;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.testing.Directories;
import io.quorlite.testing.FileDamage;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Corrupts one file of a single node. The node serves all data correctly, or fails, and a salvage then reports every
 * loss.
 */
@Full
@RealTime
@SafetyVerdict
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DirectoryDamageTest {
    /** The files that a node must serve without. */
    private static final List<String> DERIVED = List.of(
            "VERSION",
            "identity",
            "lock",
            "reserve",
            "raft/identity",
            "raft/end",
            "raft/history",
            "raft/snapshot",
            "raft/vote/vote",
            "raft/log/state",
            "db/quorlite.db-shm",
            "db/quorlite.db.keys",
            "db/quorlite.db.keys-deleted",
            "db/sql/N.db-shm");

    /** The files that may hold the only copy of some data. */
    private static final List<String> DATA =
            List.of("db/quorlite.db", "db/quorlite.db-wal", "db/sql/N.db", "db/sql/N.db-wal", "raft/log/N.segment");

    private final List<SampleDirectory> samples = new ArrayList<>();
    private final Map<String, Integer> results = new TreeMap<>();

    @BeforeAll
    void writeSamples(@TempDir Path parent) throws Exception {
        for (int i = 0; i < 3; i++) {
            samples.add(new SampleDirectory(parent, i, i == 0));
        }
    }

    @AfterAll
    void printResults() {
        results.forEach((result, count) -> System.out.println("cases: " + count + " " + result));
    }

    @Test
    void everyKindOfFileIsCovered() throws IOException {
        assertThat(FileDamage.kinds(samples.get(0).killed).keySet())
                .allMatch(kind -> DataFile.named(kind.replaceFirst("/.*", "")).isPresent(), "declared in DataFile")
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(DERIVED.stream(), DATA.stream()).toList());
    }

    /**
     * Seed 29 needs a page beyond the end of the database file, and seed 1171 leaves one byte of that file. Seeds
     * 264812523 and 264812576 corrupt a log segment that the start does not verify. Seed 264812578 needs the WAL that
     * the start has set aside.
     */
    static long[] seeds() {
        return LongStream.concat(
                        LongStream.of(Seeds.take(200)), LongStream.of(29, 1171, 264812523, 264812576, 264812578))
                .distinct()
                .toArray();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void servesCorrectlyOrReportsEveryLoss(long seed, @TempDir Path parent) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        SampleDirectory sample = samples.get(random.nextInt(samples.size()));
        Path directory = parent.resolve("node");
        Directories.copy(random.nextInt(3) == 0 ? sample.stopped : sample.killed, directory);
        SortedMap<String, List<Path>> files = FileDamage.kinds(directory);
        String kind = any(
                (random.nextInt(4) == 0 ? DERIVED : DATA)
                        .stream().filter(files::containsKey).toList(),
                random);
        FileDamage damage = any(List.of(FileDamage.values()), random);
        String what =
                "seed " + seed + ": " + damage.applyTo(any(Objects.requireNonNull(files.get(kind)), random), random);
        System.out.println(what);
        Path untouched = parent.resolve("untouched");
        Directories.copy(directory, untouched);

        String result = "served";
        if (!serves(directory, sample, what, false)) {
            assertThat(kind).as(what).isIn(DATA);
            Set<Object> keptBefore = new HashSet<>();
            Set<Object> kept = new HashSet<>();
            salvage(untouched, sample, keptBefore, what);
            Losses losses = salvage(directory, sample, kept, what);
            assertThat(kept).as("the data left by the failed start; " + what).containsAll(keptBefore);
            assertThat(losses.isEmpty() && kind.startsWith("raft/"))
                    .as("a needless salvage of the Raft log; " + what)
                    .isFalse();
            result = losses.isEmpty()
                    ? "salvaged whole"
                    : losses.unidentified() == 0 && !losses.laterWrites() ? "named losses" : "unnamed losses";
        }
        results.merge(damage + " " + (DATA.contains(kind) ? kind : "other") + ": " + result, 1, Integer::sum);
    }

    /** The replay runs beside the start. It finds the record before, during or after the member's election. */
    @RepeatedTest(60)
    void rebuildsLogWhoseCorruptRecordOnlyTheReplayFinds(@TempDir Path parent) throws Exception {
        SampleDirectory sample = samples.get(0);
        Path directory = parent.resolve("node");
        Directories.copy(sample.stopped, directory);
        List<Path> segments = Objects.requireNonNull(FileDamage.kinds(directory).get("raft/log/N.segment"));
        try (FileChannel full = FileChannel.open(segments.get(segments.size() - 2), StandardOpenOption.WRITE)) {
            full.truncate(4096);
        }

        assertThat(serves(directory, sample, "a truncated segment", false)).isTrue();
        assertThat(directory.resolve("raft.damaged-1")).exists();
    }

    private static <T> T any(List<T> all, SplittableRandom random) {
        return all.get(random.nextInt(all.size()));
    }

    /** Returns false if the node reports corruption. Fails on a wrong result, and on any other error. */
    private static boolean serves(Path directory, SampleDirectory sample, String what, boolean restarted)
            throws Exception {
        try (MemberStore store = SampleDirectory.open(directory)) {
            assertThat(keys(store).equals(sample.keys)).as("all keys; " + what).isTrue();
            for (String name : SampleDirectory.DATABASES) {
                assertThat(rows(store, name).equals(sample.rows.get(name)))
                        .as("all rows; " + what)
                        .isTrue();
            }
            write(store);
            return true;
        } catch (IOException | SQLException | CompletionException e) {
            System.out.println(e);
            if (!restarted && String.valueOf(e.getMessage()).contains("restart the member")) {
                return serves(directory, sample, what, true);
            }
            assertThat(Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause))
                    .as(what)
                    .anyMatch(cause -> cause instanceof CorruptLogException
                            || cause instanceof CorruptDatabaseException
                            || (cause instanceof DatastoreException error
                                    && error.kind() == DatastoreException.Kind.CORRUPT)
                            || String.valueOf(cause.getMessage())
                                    .matches("(?s).*(recover salvage|delete the corrupt file).*"));
            if (String.valueOf(e.getMessage()).contains("delete the corrupt file")) {
                Files.delete(directory.resolve("VERSION"));
                return serves(directory, sample, what, restarted);
            }
            return false;
        }
    }

    /** Salvages a directory, checks the report, and adds the keys and rows that are unchanged to {@code kept}. */
    private static Losses salvage(Path directory, SampleDirectory sample, Set<Object> kept, String damage)
            throws Exception {
        Path target = directory.resolve("salvaged");
        Losses losses = new Salvage(directory).into(target, 42);
        String what = damage + "; " + losses;
        try (MemberStore store = SampleDirectory.open(target)) {
            assertThat(store.status().compactRevision()).isGreaterThan(RestoreRevision.REVISIONS_SKIPPED);
            Map<Bytes, KeyValue> found = keys(store);
            found.values()
                    .forEach(kv -> assertThat(sample.written.contains(List.of(kv.key(), kv.value())))
                            .as(what)
                            .isTrue());
            for (Bytes key : sample.written.stream()
                    .map(write -> write.get(0))
                    .distinct()
                    .toList()) {
                KeyValue original = sample.keys.get(key);
                if (Objects.equals(found.get(key), original)) {
                    kept.add(key);
                } else {
                    assertThat(losses.keys().containsKey(key)
                                    || losses.unidentified() != 0
                                    || (losses.laterWrites()
                                            && (original == null || original.modRevision() > losses.revision())))
                            .as("the report of %s; %s", key, what)
                            .isTrue();
                }
            }
            assertThat(losses.keys().keySet()).as(what).noneMatch(found::containsKey);
            for (int id = 1; id <= SampleDirectory.DATABASES.size(); id++) {
                String name = SampleDirectory.DATABASES.get(id - 1);
                String now = store.databases().names().contains(name) || losses.unidentified() == 0
                        ? name
                        : "salvaged-" + id;
                List<String> rows = store.databases().names().contains(now) ? rows(store, now) : List.of();
                List<String> all = Objects.requireNonNull(sample.rows.get(name));
                assertThat(rows.equals(all.subList(0, rows.size()))).as(what).isTrue();
                assertThat(losses.databases().stream()
                                .anyMatch(lost -> lost.name().equals(name)))
                        .as("the report of %s; %s", name, what)
                        .isEqualTo(rows.size() < all.size());
                rows.forEach(row -> kept.add(row.hashCode()));
            }
            write(store);
        }
        return losses;
    }

    private static void write(MemberStore store) throws SQLException {
        store.put(Op.Put.of(Bytes.utf8("later"), Bytes.EMPTY)).join();
        for (String name : store.databases().names()) {
            SampleDirectory.sql(store, name, "CREATE TABLE later (text)");
        }
    }

    private static Map<Bytes, KeyValue> keys(MemberStore store) {
        return store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE).join().kvs().stream()
                .collect(Collectors.toMap(KeyValue::key, kv -> kv));
    }

    private static List<String> rows(MemberStore store, String name) throws SQLException {
        return SampleDirectory.sql(store, name, "SELECT text FROM orders ORDER BY rowid");
    }
}
