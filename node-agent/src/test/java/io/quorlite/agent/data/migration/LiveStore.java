package io.quorlite.agent.data.migration;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An in-process single-node datastore with an etcd API server. */
public final class LiveStore implements AutoCloseable {
    private final MemberStore store;
    private final RunningServer server;

    public LiveStore(Path directory) throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
        store.checkLinearizable().get(30, TimeUnit.SECONDS);
        server = RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
    }

    MemberStore store() {
        return store;
    }

    String url() {
        return "http://127.0.0.1:" + server.port();
    }

    public EtcdConnection connect() {
        return connect(null);
    }

    EtcdConnection connect(@Nullable EtcdLogin login) {
        return EtcdConnection.open(url(), new ClientCredentials("--", null, null, null, login));
    }

    CopySource source() {
        return new EtcdSource(connect(), Bytes.EMPTY);
    }

    CopyTarget target() {
        return CopyTarget.empty(connect(), Bytes.EMPTY);
    }

    void put(String key, String value) {
        put(Bytes.utf8(key), Bytes.utf8(value), 0);
    }

    void put(Bytes key, Bytes value, long lease) {
        store.put(Op.Put.of(key, value, lease)).join();
    }

    /** Puts {@code count} keys with the same value concurrently. */
    void putAll(String prefix, int count, String value) {
        CompletableFuture.allOf(IntStream.range(0, count)
                        .mapToObj(i -> store.put(Op.Put.of(Bytes.utf8(prefix + i), Bytes.utf8(value))))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    void delete(String key) {
        store.delete(new Op.DeleteRange(KeyRange.single(Bytes.utf8(key)), false))
                .join();
    }

    /** Returns all stored key-value pairs, by key. */
    Map<Bytes, KeyValue> stored() {
        Map<Bytes, KeyValue> stored = new TreeMap<>();
        for (KeyValue each : store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE)
                .join()
                .kvs()) {
            stored.put(each.key(), each);
        }
        return stored;
    }

    @Override
    public void close() {
        server.stop();
        store.close();
    }
}
