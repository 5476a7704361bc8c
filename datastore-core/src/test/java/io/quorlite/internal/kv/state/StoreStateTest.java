package io.quorlite.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kvstore.ClusterReassignment;
import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests saving the key-value database and replacing a corrupt one. */
class StoreStateTest {
    @TempDir
    Path temp;

    @Test
    void replacesDatabaseThatFailedToReopen() throws Exception {
        ScriptedFiles files = new ScriptedFiles();
        try (StoreState state = open(files)) {
            Path copy = temp.resolve("copy.db");
            state.copyTo(copy);
            files.damaged = true;
            assertThatThrownBy(state::load).isInstanceOf(CorruptDatabaseException.class);
            files.damaged = false;
            state.takeOutOfService(ExceptionMapper.outOfService());

            state.replaceCorrupt(copy, 0);
            state.returnToService();

            StorePosition served = state.use(Store::position);
            assertThat(served.revision()).isEqualTo(1);
        }
    }

    /** Verifying a large snapshot takes minutes, so callers must fail immediately and retry on another member. */
    @Test
    void callersFailFastWhileSnapshotIsVerified() throws Exception {
        ScriptedFiles files = new ScriptedFiles();
        List<Kind> refusals = new ArrayList<>();
        try (StoreState state = open(files)) {
            Path copy = temp.resolve("copy.db");
            state.copyTo(copy);
            state.takeOutOfService(ExceptionMapper.outOfService());
            files.verifying = () -> {
                refusals.add(FailureKinds.kindOf(CompletableFuture.runAsync(() -> state.use(Store::position))));
                refusals.add(
                        FailureKinds.kindOf(CompletableFuture.runAsync(() -> state.write((store, machine) -> {}))));
            };

            state.replaceCorrupt(copy, 0);
        }
        assertThat(refusals).containsExactly(Kind.CORRUPT, Kind.CORRUPT);
    }

    @Test
    void divergedDatabaseIsUsableOnlyInNewCluster() throws Exception {
        try (StoreState state = open(SqliteStores.FACTORY)) {
            state.divergedMarker().set();
        }
        try (StoreState state = replaceable(1)) {
            assertThat(state.isCorrupt()).isTrue();
        }

        var unused =
                ClusterReassignment.reassign(temp.resolve("quorlite.db"), 2); // as recover does after a quorum loss

        try (StoreState state = replaceable(2)) {
            assertThat(state.isCorrupt()).isFalse();
        }
    }

    /** Inspecting a database without opening it needs a hard link and a copy of its WAL, which may be impossible. */
    @Test
    void opensDivergedDatabaseForPositionIfInspectionFails() throws Exception {
        ScriptedFiles files = new ScriptedFiles();
        try (StoreState state = open(files)) {
            apply(state, 7);
            state.divergedMarker().set();
        }
        files.hidden = true;

        try (StoreState state = replaceable(files, 1)) {
            assertThat(state.isCorrupt()).isTrue();
            assertThat(state.position().appliedIndex()).isEqualTo(7);
        }
    }

    private StoreState replaceable(long clusterId) throws IOException {
        return replaceable(SqliteStores.FACTORY, clusterId);
    }

    private StoreState replaceable(Store.Factory files, long clusterId) throws IOException {
        return new StoreState(files, temp.resolve("quorlite.db"), clusterId, 1, failure -> {}, true);
    }

    /**
     * The log is compacted up to the persisted index, and a snapshot's receiver has no earlier entries, so neither may
     * lack applied data.
     */
    @Test
    void persistAndSnapshotIncludeUnsavedAppliedEntries() throws Exception {
        try (StoreState state = open(new ScriptedFiles())) {
            apply(state, 7);
            assertThat(state.persist()).isEqualTo(7);
            assertThat(state.isUnsaved()).isFalse();

            apply(state, 8);
            assertThat(state.copyTo(temp.resolve("copy.db")).position().appliedIndex())
                    .isEqualTo(8);

            apply(state, 10);
        }
        assertThat(SqliteStores.position(temp.resolve("quorlite.db")))
                .extracting(StorePosition::appliedIndex)
                .isEqualTo(10L);
    }

    /** The snapshot's requester might merely retry, but the member must stop. */
    @Test
    void saveFailureDuringSnapshotIsReportedAsFatal() throws Exception {
        List<Throwable> failures = new ArrayList<>();
        StorageException failure = new StorageException("injected");
        ScriptedFiles files = new ScriptedFiles();
        try (StoreState state = new StoreState(files, temp.resolve("quorlite.db"), 1, 1, failures::add)) {
            apply(state, 7);
            files.saving = () -> {
                throw failure;
            };

            assertThatThrownBy(() -> state.copyTo(temp.resolve("copy.db"))).isSameAs(failure);

            assertThat(failures).containsExactly(failure);
        }
    }

    private static void apply(StoreState state, long index) {
        state.write((store, machine) -> {
            store.begin();
            store.commit(index, 1, 0);
        });
        assertThat(state.isUnsaved()).isTrue();
        assertThat(state.position().appliedIndex()).isEqualTo(index);
    }

    private StoreState open(Store.Factory files) throws IOException {
        return new StoreState(files, temp.resolve("quorlite.db"), 1, 1, failure -> {});
    }

    private static final class ScriptedFiles implements Store.Factory {
        boolean damaged;
        boolean hidden;
        Runnable verifying = () -> {};
        Runnable saving = () -> {};

        @Override
        public Store open(Path file, int readConnections, Consumer<Throwable> fatal) throws IOException {
            if (damaged) {
                throw new CorruptDatabaseException("injected");
            }
            return scripted(SqliteStores.FACTORY.open(file, readConnections, fatal));
        }

        private Store scripted(Store store) {
            return (Store) Proxy.newProxyInstance(
                    Store.class.getClassLoader(), new Class<?>[] {Store.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("save")) {
                            saving.run();
                        }
                        try {
                            return method.invoke(store, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getTargetException();
                        }
                    });
        }

        @Override
        public void install(Path copy, Path file, Throttle throttle) throws IOException {
            verifying.run();
            SqliteStores.FACTORY.install(copy, file, throttle);
        }

        @Override
        public @Nullable StorePosition position(Path file) throws IOException {
            return hidden ? null : SqliteStores.FACTORY.position(file);
        }
    }
}
