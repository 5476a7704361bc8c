package io.quorlite.internal.node;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.system.SystemTxn;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that application code fails only its own watch or call, even if it throws a checked exception, as Kotlin can.
 */
class ApplicationFailureTest {
    private MemberStore store;

    static List<Throwable> failures() {
        return List.of(
                new IOException("bad JSON"), new AssertionError("not implemented"), new IllegalStateException("bug"));
    }

    @SuppressWarnings("unchecked")
    private static <E extends Throwable> RuntimeException raise(Throwable failure) throws E {
        throw (E) failure;
    }

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
    }

    @AfterEach
    void requireRunning() throws Exception {
        try (MemberStore running = store) {
            put(running, "after", "1");
            assertThat(running.terminated()).isNotDone();
        }
    }

    @ParameterizedTest
    @MethodSource("failures")
    void watchSinkFailsOnlyItsStream(Throwable failure) throws Exception {
        CompletableFuture<Throwable> failed = new CompletableFuture<>();
        store.watch(new WatchSink() {
                    @Override
                    public boolean isReady() {
                        return true;
                    }

                    @Override
                    public void deliver(WatchMessage message) {
                        if (message instanceof WatchMessage.Events) {
                            throw raise(failure);
                        }
                    }

                    @Override
                    public void fail(Throwable cause) {
                        failed.complete(cause);
                        throw raise(cause);
                    }
                })
                .create(WatchRequest.of(KeyRange.all(), 0));

        put(store, "a", "1");

        assertThat(get(failed)).isSameAs(failure);
    }

    @ParameterizedTest
    @MethodSource("failures")
    void rangeSinkFailsOnlyItsRead(Throwable failure) {
        assertThatThrownBy(() -> get(store.range(Op.Range.of(KeyRange.all()), ReadLevel.SERIALIZABLE, () -> {
                    throw raise(failure);
                })))
                .hasMessageContaining(failure.getMessage());
    }

    @ParameterizedTest
    @MethodSource("failures")
    void listenerDoesNotFailTheCommit(Throwable failure) throws Exception {
        store.system().listen(() -> {
            throw raise(failure);
        });

        assertThat(get(store.system().commit(SystemTxn.put("a", Bytes.utf8("1")))))
                .isTrue();
    }
}
