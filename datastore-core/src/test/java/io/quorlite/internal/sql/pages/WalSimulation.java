package io.quorlite.internal.sql.pages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.sql.common.CommitGroupPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A seeded test of page capture and the WAL writer against SQLite itself. Three members take turns as the leader; some
 * transactions are lost after SQLite has committed them. Readers hold snapshots throughout, and after each step SQLite
 * recovers a copy of the files as it would after a crash.
 *
 * <p>Each transaction moves money between accounts, and stores its sequence number and a random tag in the table
 * {@code state}.
 */
public final class WalSimulation {
    private static final int MEMBERS = 3;
    private static final int HELD_READERS_MAX = 3;
    private static final String STATE =
            "SELECT (SELECT sequence || ' ' || tag FROM state) || ' ' || (SELECT sum(balance) FROM account)";

    /** A read transaction that stays open across steps, and the state that it must keep seeing. */
    private record HeldReader(Connection connection, String state) {}

    private final Path directory;
    private final Random random;
    private final int pageBytes;
    private final List<WalMember> members = new ArrayList<>();
    private final ArrayDeque<HeldReader> held = new ArrayDeque<>();

    /** The result of {@link #STATE} after each committed transaction, by sequence number. */
    private final List<String> history = new CopyOnWriteArrayList<>(List.of("0 0 1000"));

    private volatile boolean done;

    private WalSimulation(Path directory, int pageBytes, long seed) {
        this.directory = directory;
        this.pageBytes = pageBytes;
        this.random = new Random(seed);
    }

    /** Runs the simulation, and throws if a check fails. */
    public static void run(Path directory, int pageBytes, long seed, int transactions) throws Exception {
        run(directory, pageBytes, seed, transactions, true);
    }

    /**
     * Runs the simulation, and throws if a check fails.
     *
     * @param concurrentReader whether another thread reads meanwhile. Its locks decide whether SQLite can restart the
     *     WAL, so only a run without it is determined by the seed
     */
    public static void run(Path directory, int pageBytes, long seed, int transactions, boolean concurrentReader)
            throws Exception {
        WalSimulation simulation = new WalSimulation(directory, pageBytes, seed);
        ExecutorService threads = Executors.newSingleThreadExecutor();
        Future<?> reading = CompletableFuture.completedFuture(null);
        try {
            simulation.createMembers();
            if (concurrentReader) {
                reading = threads.submit(simulation::readContinuously);
            }
            for (int i = 0; i < transactions; i++) {
                simulation.transaction();
            }
        } finally {
            simulation.done = true;
            threads.shutdown();
            assertThat(threads.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
            simulation.close();
        }
        reading.get();
        for (WalMember member : simulation.members) {
            assertThat(member.file).hasSameBinaryContentAs(simulation.members.get(0).file);
        }
    }

    private void createMembers() throws IOException, SQLException {
        for (int i = 0; i < MEMBERS; i++) {
            Path file = directory.resolve(i + ".db");
            try (Connection connection = WalMember.connect(file)) {
                // The files differ at first, as those of release 0.2 do.
                WalMember.run(
                        connection,
                        "PRAGMA page_size = " + pageBytes
                                + "; PRAGMA auto_vacuum = INCREMENTAL; CREATE TABLE big(content);"
                                + " INSERT INTO big VALUES (zeroblob(" + i * 3 * pageBytes
                                + ")); CREATE TABLE state AS SELECT 0 AS sequence, 0 AS tag;"
                                + " CREATE TABLE account(id INTEGER PRIMARY KEY, balance); INSERT INTO account "
                                + rows(100, "i, 10"));
            }
            members.add(new WalMember(file));
        }
    }

    private static String rows(int count, String columns) {
        return "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < " + count + ") SELECT "
                + columns + " FROM n";
    }

    /** Returns an insert of about {@code pages} pages. */
    private String bulk(int pages) {
        return "INSERT INTO big "
                + rows(
                        pages,
                        "printf('%.*c', " + (pageBytes - 80) + ", char(65 + (i + " + random.nextInt(26) + ") % 26))");
    }

    private String someWork() {
        int spill = 10 + random.nextInt(20);
        return switch (random.nextInt(12)) {
            case 0 -> bulk(spill);
            case 1 ->
                bulk(
                        pageBytes == 512
                                ? 4_500
                                : 1_200_000 / pageBytes); // several chunks; with small pages, several segments of the
            // wal-index
            case 2 -> "SAVEPOINT s; " + bulk(spill) + "; ROLLBACK TO s; RELEASE s";
            case 3 -> bulk(spill) + "; DELETE FROM big"; // SQLite writes only some of the new pages
            case 4 -> "DELETE FROM big; PRAGMA incremental_vacuum";
            case 5 ->
                bulk(spill)
                        + "; UPDATE big SET content = lower(content) WHERE rowid > (SELECT max(rowid) - 40 FROM big)"; // overwrites spilled frames
            case 6 -> "DROP INDEX IF EXISTS by_balance; CREATE INDEX by_balance ON account(balance)";
            default -> "SELECT 1";
        };
    }

    private void transaction() throws IOException, SQLException {
        WalMember leader = members.get(random.nextInt(MEMBERS));
        long sequence = history.size();
        int tag = random.nextInt();
        leader.pages.hideSqliteCommits();
        WalMember.run(
                leader.writer,
                "BEGIN IMMEDIATE; UPDATE state SET sequence = " + sequence + ", tag = " + tag
                        + "; UPDATE account SET balance = balance - 3 WHERE id = " + (1 + random.nextInt(100)) + "; "
                        + someWork() + "; UPDATE account SET balance = balance + 3 WHERE id = "
                        + (1 + random.nextInt(100)));
        check(leader);
        if (random.nextInt(8) == 0) {
            WalMember.run(leader.writer, "ROLLBACK");
            leader.pages.trimWal(random.nextInt(100_000));
            check(leader);
            return;
        }
        PageCapture capture = leader.pages.capture(() -> WalMember.run(leader.writer, "COMMIT"), leader.base());
        List<byte[]> chunks = new ArrayList<>();
        do {
            chunks.add(capture.nextChunk());
        } while (!capture.isDone());
        check(leader);
        if (random.nextInt(5) == 0) { // the entry is lost
            WalMember.run(leader.writer, "PRAGMA writable_schema = RESET");
            return;
        }
        history.add(sequence + " " + tag + " 1000");
        CommitGroupPosition reached = new CommitGroupPosition(sequence, capture.checksum(), 7 * sequence, 0);
        WalMember observed = members.get(random.nextInt(MEMBERS));
        for (WalMember member : members) {
            PageUpdate update = member.pages.update(member.base(), capture.pageCount());
            for (byte[] chunk : chunks) {
                update.add(chunk, () -> {});
            }
            if (member == observed) {
                check(member);
            }
            update.commit(reached, () -> member.position = reached);
            if (random.nextInt(5) == 0) {
                // A passive checkpoint leaves a fully copied WAL, which SQLite restarts at its next write.
                String mode = sequence % 2 == 0 ? "TRUNCATE" : "PASSIVE";
                member.pages.checkpoint(() -> WalMember.value(member.writer, "PRAGMA wal_checkpoint(" + mode + ")"));
            }
        }
        check(observed);
        assertCopiesAreEqual();
    }

    private String stateOf(WalMember member) {
        return history.get((int) member.position.sequence());
    }

    /** Checks that old readers, a new reader and crash recovery each see exactly what they should. */
    private void check(WalMember member) throws IOException, SQLException {
        for (HeldReader reader : held) {
            WalMember.run(reader.connection, "PRAGMA shrink_memory"); // makes it read the pages again
            assertThat(WalMember.value(reader.connection, STATE))
                    .as("an open snapshot")
                    .isEqualTo(reader.state);
        }
        held.add(new HeldReader(member.read(), stateOf(member)));
        assertThat(WalMember.value(held.getLast().connection, STATE))
                .as("a new snapshot")
                .isEqualTo(stateOf(member));
        for (int kept = random.nextInt(HELD_READERS_MAX + 1); held.size() > kept; ) {
            held.remove().connection.close();
        }
        crash(member);
    }

    private void crash(WalMember member) throws IOException, SQLException {
        Path copy = directory.resolve("crashed.db");
        Files.copy(member.file, copy, StandardCopyOption.REPLACE_EXISTING);
        Files.copy(Path.of(member.file + "-wal"), Path.of(copy + "-wal"), StandardCopyOption.REPLACE_EXISTING);
        try (Connection recovered = WalMember.connect(copy)) {
            assertThat(WalMember.value(recovered, STATE))
                    .as("the state after a crash")
                    .isEqualTo(stateOf(member));
            assertThat(WalMember.value(recovered, "PRAGMA integrity_check")).isEqualTo("ok");
        }
        assertThat(DatabaseHeader.positionOf(copy)).isEqualTo(member.base());
        if (member.base() != null) {
            PageChecksums.verify(copy, member.position.hash(), () -> {});
        }
    }

    private void assertCopiesAreEqual() throws IOException {
        byte[] first = null;
        for (WalMember member : members) {
            Path copy = directory.resolve("copy.db");
            member.pages.copyTo(copy);
            byte[] bytes = Files.readAllBytes(copy);
            Files.delete(copy);
            first = first == null ? bytes : first;
            assertThat(Arrays.mismatch(first, bytes))
                    .as("the first byte in which %s differs", member.file)
                    .isEqualTo(-1);
        }
    }

    /**
     * Reads all members concurrently with the other steps, on long-lived connections. Returns the number of
     * transactions.
     */
    private int readContinuously() throws SQLException {
        List<Connection> readers = new ArrayList<>();
        int count = 0;
        try {
            for (WalMember member : members) {
                readers.add(member.read());
            }
            for (; !done; count++) {
                WalMember member = members.get(count % MEMBERS);
                Connection reader = readers.get(count % MEMBERS);
                WalMember.run(reader, "ROLLBACK; PRAGMA busy_timeout = 10000");
                String expected;
                member.pages.readGate().lock();
                try {
                    WalMember.run(reader, "BEGIN; SELECT count(*) FROM sqlite_schema");
                    expected = stateOf(member);
                } finally {
                    member.pages.readGate().unlock();
                }
                LockSupport.parkNanos(100_000);
                assertThat(WalMember.value(reader, STATE))
                        .as("a concurrent snapshot")
                        .isEqualTo(expected);
                WalMember.run(reader, "ROLLBACK; BEGIN");
            }
            return count;
        } finally {
            for (Connection reader : readers) {
                reader.close();
            }
        }
    }

    private void close() throws IOException, SQLException {
        for (HeldReader reader : held) {
            reader.connection.close();
        }
        for (WalMember member : members) {
            member.close();
        }
    }
}
