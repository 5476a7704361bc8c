package io.quorlite.internal.raft.swarm;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.node.RaftLog;
import io.quorlite.internal.raft.GatedDisk;
import io.quorlite.internal.raft.transport.FaultyNetwork;
import io.quorlite.internal.storage.disk.Volume;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.replication.Replication;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.testing.Polling;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A complete member on the real Raft engine, whose disk, apply thread and free space a test controls. Thread-safe. */
final class FaultyMember {
    private static final long DISK_BYTES = 256L << 20;

    final GatedDisk disk = new GatedDisk();
    final DatastoreConfig config;
    volatile boolean diskFull;
    volatile long applyDelayMillis;

    private final FaultyNetwork network;
    private final int ringSlots;
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
    private volatile Datastore store;
    private volatile long id;

    FaultyMember(DatastoreConfig config, FaultyNetwork network, int ringSlots) {
        this.config = config;
        this.network = network;
        this.ringSlots = ringSlots;
    }

    void start() throws IOException {
        MemberEnvironment real = MemberEnvironment.REAL;
        store = DatastoreAccess.open(
                config,
                (settings, identity, directory) -> pausable(disk.log(
                        RaftLog.settings(settings, identity, directory)
                                .ringSlots(ringSlots)
                                .build(),
                        network)),
                new MemberEnvironment(
                        real.nanoClock(), real.random(), real.threads(), real.stores(), directory -> new Space()));
        id = raft().memberId();
    }

    /** Returns the store of the latest start, which may be closed. */
    Datastore store() {
        return store;
    }

    long id() {
        return id;
    }

    ReplicationStatus raft() {
        return DatastoreAccess.node(store).replication().status();
    }

    /** Blocks the apply thread at its next batch or snapshot, until {@link #heal}. */
    void pauseApply() {
        if (resumed.isDone()) {
            resumed = new CompletableFuture<>();
        }
    }

    void heal() {
        disk.open();
        disk.delaySyncs(0);
        diskFull = false;
        applyDelayMillis = 0;
        resumed.complete(null);
    }

    CompletableFuture<OpResult.Put> put(String key) {
        return store.put(Op.Put.of(Bytes.utf8(key), Bytes.utf8("value")));
    }

    CompletableFuture<RangeResult> read(String key) {
        return store.range(Op.Range.of(KeyRange.single(Bytes.utf8(key))), ReadLevel.LINEARIZABLE);
    }

    Connection connect() throws SQLException {
        return store.databases().dataSource("app").getConnection();
    }

    void awaitWrite() {
        Polling.await("a write through " + this, () -> succeeds(put("probe")));
    }

    /** Waits for a call, and returns whether it has succeeded. Throws if the call ignores its timeout. */
    static boolean succeeds(CompletableFuture<?> call) {
        return call.handle((result, failure) -> failure == null)
                .orTimeout(90, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public String toString() {
        return config.name();
    }

    private Replication pausable(Replication log) {
        return (Replication) intercepted(log, (method, arguments) -> {
            if (method.equals("start")) {
                arguments[0] = intercepted(arguments[0], (called, unused) -> beforeReplicaCall(called));
            }
        });
    }

    private void beforeReplicaCall(String method) throws InterruptedException {
        if (method.equals("apply") || method.equals("install") || method.equals("persist")) {
            resumed.join();
            TimeUnit.MILLISECONDS.sleep(applyDelayMillis);
        }
    }

    private interface Interceptor {
        void before(String method, Object[] arguments) throws InterruptedException;
    }

    private static Object intercepted(Object target, Interceptor interceptor) {
        return Proxy.newProxyInstance(
                target.getClass().getClassLoader(), target.getClass().getInterfaces(), (proxy, method, arguments) -> {
                    interceptor.before(method.getName(), arguments);
                    try {
                        return method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private final class Space implements Volume {
        @Override
        public long totalBytes() {
            return DISK_BYTES;
        }

        @Override
        public long freeBytes() {
            return diskFull ? DISK_BYTES / 20 : DISK_BYTES;
        }
    }
}
