package io.quorlite.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeriodicFlushTest {
    private final List<Throwable> failures = new ArrayList<>();
    private final Path wal;
    private final StoreState state;
    private final PeriodicFlush flush;

    PeriodicFlushTest(@TempDir Path directory) throws IOException {
        wal = directory.resolve("quorlite.db-wal");
        state = new StoreState(SqliteStores.FACTORY, directory.resolve("quorlite.db"), 1, 1, failures::add);
        flush = new PeriodicFlush(state, Runnable::run, failures::add);
    }

    @AfterEach
    void close() {
        state.close();
        assertThat(failures).isEmpty();
    }

    /** The log takes a page of 4 KiB for each of these writes. */
    @Test
    void leaseRenewalsWriteLessToTheWalThanToTheRaftLog() throws IOException {
        int seconds = 120;
        long before = Files.size(wal);
        for (int second = 0; second < seconds; second++) {
            put(600);
            flush.tick();
        }

        assertThat((Files.size(wal) - before) / seconds).isBetween(600L, 4_096L);
    }

    @Test
    void savesSmallWriteAfterThirtyTicksAlthoughNoOtherFollows() {
        for (int round = 0; round < 2; round++) {
            put(10);
            assertThat(ticksUntilSaved()).isEqualTo(30);
        }
    }

    @Test
    void savesSeveralPagesAtTheNextTick() {
        put(20_000);
        put(20_000);

        assertThat(ticksUntilSaved()).isEqualTo(1);
    }

    @Test
    void savesSystemRecordsAtTheNextTick() {
        apply(store -> store.saveRecord(new SystemRecord("revoked", Bytes.utf8("n1"), 1)));
        put(10);
        assertThat(ticksUntilSaved()).isEqualTo(1);

        apply(store -> store.deleteRecord("revoked"));
        assertThat(ticksUntilSaved()).isEqualTo(1);

        put(10);
        assertThat(ticksUntilSaved()).isEqualTo(30);
    }

    private int ticksUntilSaved() {
        int ticks = 0;
        for (; state.isUnsaved() && ticks < 1_000; ticks++) {
            flush.tick();
        }
        return ticks;
    }

    private void put(int bytes) {
        long main = state.position().revision() + 1;
        KeyValue row = new KeyValue(Bytes.utf8("key" + main), Bytes.utf8("v".repeat(bytes)), main, main, 1, 0);
        apply(store -> {
            store.keySpace().append(new Revision(main, 0), row);
            store.keySpace().complete(main);
        });
    }

    private void apply(Consumer<Store> change) {
        long index = state.position().appliedIndex() + 1;
        state.write((store, machine) -> {
            store.begin();
            change.accept(store);
            store.commit(index, 1, 0);
        });
    }
}
