package io.quorlite.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.ResumingWatch;
import io.quorlite.jdbc.Transactions;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the short forms of the common calls: one key, a watch with a lambda, and a retried transaction. */
@Timeout(60)
class ShortCallsTest {
    private static final KeyRange KEYS = KeyRange.prefix("k");

    @TempDir
    Path folder;

    private final BlockingQueue<KeyEvent> events = new LinkedBlockingQueue<>();
    private MemberStore store;

    @BeforeEach
    void open() throws IOException {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private String nextValue() throws InterruptedException {
        return events.take().kv().value().text();
    }

    @Test
    void textComesBackAsItWasWrittenOrTheReadFails() {
        store.put("kö", "Zoë 😀").join();
        store.put(Op.Put.of(Bytes.utf8("binary"), Bytes.wrap(new byte[] {(byte) 0xff})))
                .join();

        assertThat(store.get("kö").join().orElseThrow().value().text()).isEqualTo("Zoë 😀");
        assertThat(store.get("k").join()).isEmpty();
        assertThat(store.range(KEYS).join().kvs()).map(KeyValue::key).containsExactly(Bytes.utf8("kö"));
        assertThatThrownBy(store.get("binary").join().orElseThrow().value()::text)
                .hasMessageContaining("not valid UTF-8");
    }

    @Test
    void watchDeliversLaterChangesUntilItIsCancelled() throws Exception {
        store.put("k", "before").join();
        CompletableFuture<Void> watch = store.watch(KEYS, 0, events::add);
        store.put("other", "ignored").join();
        store.put("k", "first").join();
        assertThat(nextValue()).isEqualTo("first");

        watch.cancel(false);
        long revision = store.put("k", "after the cancellation").join().revision();
        CompletableFuture<Void> next = store.watch(KEYS, revision + 1, events::add);
        store.put("k", "second").join();

        assertThat(nextValue()).isEqualTo("second");
        store.close();
        assertThatThrownBy(next::join).hasCauseInstanceOf(DatastoreException.class);
    }

    @Test
    void watchResumesWithoutAGapAfterItsStreamHasFailed() throws Exception {
        List<WatchSink> sinks = new CopyOnWriteArrayList<>();
        List<WatchStream> streams = new CopyOnWriteArrayList<>();
        long first = store.put("k", "1").join().revision();
        CompletableFuture<Void> watch = ResumingWatch.start(
                sink -> {
                    WatchStream stream = store.watch(sink);
                    sinks.add(sink);
                    streams.add(stream);
                    return stream;
                },
                () -> false,
                KEYS,
                first,
                events::add);
        assertThat(nextValue()).isEqualTo("1");

        streams.get(0).close();
        store.put("k", "2").join();
        sinks.get(0).fail(new IOException("the member is being repaired"));
        store.put("k", "3").join();

        assertThat(List.of(nextValue(), nextValue())).containsExactly("2", "3");
        watch.cancel(false);
    }

    @Test
    void watchFailsIfItsListenerThrowsOrItsRevisionIsCompacted() {
        long first = store.put("k", "1").join().revision();
        assertThatThrownBy(store.watch(KEYS, first, event -> {
                    throw new IllegalStateException("the listener's");
                })::join)
                .hasRootCauseMessage("the listener's");

        store.compact(store.put("k", "2").join().revision(), true).join();

        assertThatThrownBy(store.watch(KEYS, first, events::add)::join)
                .cause()
                .isInstanceOfSatisfying(
                        DatastoreException.class,
                        e -> assertThat(e.kind()).isEqualTo(DatastoreException.Kind.COMPACTED));
    }

    private static long execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return 0;
            }
            try (ResultSet row = statement.getResultSet()) {
                return row.next() ? row.getLong(1) : 0;
            }
        }
    }

    private DataSource counter() throws SQLException {
        DataSource source = store.databases().dataSource("app");
        Transactions.inTransaction(source, connection -> execute(connection, "CREATE TABLE t AS SELECT 0 AS n"));
        return source;
    }

    private static long read(DataSource source) throws SQLException {
        return Transactions.inTransaction(source, connection -> execute(connection, "SELECT n FROM t"));
    }

    @Test
    void transactionIsRetriedAfterAConflict() throws Exception {
        DataSource source = counter();
        AtomicInteger attempts = new AtomicInteger();

        Transactions.inTransaction(source, connection -> {
            long seen = execute(connection, "SELECT n FROM t");
            if (attempts.incrementAndGet() == 1) {
                Transactions.inTransaction(source, other -> execute(other, "UPDATE t SET n = n + 10"));
            }
            return execute(connection, "UPDATE t SET n = " + (seen + 1));
        });

        assertThat(attempts).hasValue(2);
        assertThat(read(source)).isEqualTo(11);
    }

    @ParameterizedTest
    @ValueSource(strings = {"08007", "57P02", "23505"})
    void transactionIsRolledBackAndNotRetriedAfterAnotherError(String state) throws Exception {
        DataSource source = counter();
        AtomicInteger attempts = new AtomicInteger();

        assertThatThrownBy(() -> Transactions.inTransaction(source, connection -> {
                    attempts.incrementAndGet();
                    execute(connection, "UPDATE t SET n = 1");
                    throw new SQLException("failed", state, new SQLException("an earlier conflict", "40001"));
                }))
                .hasMessage("failed");

        assertThat(attempts).hasValue(1);
        assertThat(read(source)).isZero();
    }
}
