package io.quorlite.internal.raft.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.node.RaftLog;
import io.quorlite.internal.raft.GatedDisk;
import io.quorlite.internal.raft.log.PowerLossDisk;
import io.quorlite.internal.raft.transport.FaultyNetwork;
import io.quorlite.internal.simulation.PowerLossStores;
import io.quorlite.internal.storage.disk.Volume;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.testing.Polling;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A complete member on the real Raft engine, whose disk, apply thread and free space a test controls. Thread-safe. */
final class FaultyMember {
    private static final long DISK_BYTES = 256L << 20;

    private final PowerLossDisk power = new PowerLossDisk();
    private final PowerLossStores stores = new PowerLossStores();

    final GatedDisk disk = new GatedDisk(power);
    final DatastoreConfig config;
    volatile boolean diskFull;
    volatile long applyDelayMillis;

    /** The time that each log entry takes to apply. Unlike a delay of whole batches, it builds up a backlog. */
    volatile long entryMillis;

    /** Whether {@link #losePower} reverts the key-value database too. Set it before the start. */
    volatile boolean revertsDatabase;

    /** Turns on a mutant that repeats unknown outcomes: it takes a lost response for a rejection. */
    volatile boolean repeatsUnknownOutcomes;

    /** Turns on a mutant that makes followers repeat committed SQL calls. */
    volatile boolean dropsReceipts;

    private final FaultyNetwork network;
    private final int ringSlots;
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
    private volatile MemberStore store;
    private volatile long id;
    private volatile boolean powerless;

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
                        real.nanoClock(),
                        real.random(),
                        real.threads(),
                        revertsDatabase ? stores : real.stores(),
                        directory -> new Space()));
        id = raft().memberId();
    }

    /** Kills the member, so that it loses its unsynced writes at {@link #restart}. */
    void losePower() {
        powerless = true;
        network.kill(id);
        power.losePower();
        DaemonThreads.start("swarm-stop", store::close);
    }

    /** Stops and starts the member, and returns the number of log writes that it has lost. */
    int restart() throws IOException {
        store.close();
        int lost = 0;
        if (powerless) {
            powerless = false;
            lost = power.restorePower();
            stores.losePower(config.directory().resolve("db/quorlite.db"), new Random(id));
        } else {
            assertStoppedCleanly();
        }
        start();
        return lost;
    }

    @SafetyVerdict
    void assertStoppedCleanly() {
        assertThat(store.terminated()).as("the end of %s", this).isCompleted();
    }

    /** Returns the store of the latest start, which may be closed. */
    MemberStore store() {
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
        entryMillis = 0;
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
                Replica replica = (Replica) arguments[0];
                arguments[0] = intercepted(replica, (called, passed) -> {
                    beforeReplicaCall(called);
                    if (called.equals("apply") && entryMillis > 0) {
                        applySlowly(replica, (List<?>) passed[0]);
                        passed[0] = List.of();
                    }
                });
            } else if (method.equals("propose") && dropsReceipts) {
                byte[] entry = (byte[]) arguments[0];
                arguments[0] = CommandCodec.encode(
                        CommandCodec.decode(entry).stream()
                                .map(FaultyMember::withoutReceipts)
                                .toList(),
                        entry.length);
            } else if (method.equals("propose") && repeatsUnknownOutcomes) {
                ProposalListener listener = (ProposalListener) arguments[1];
                arguments[1] = Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {ProposalListener.class},
                        (proxy, called, passed) -> {
                            if (called.getName().equals("unknown")) {
                                listener.refused((ReplicationException) passed[0]);
                                return null;
                            }
                            return called.invoke(listener, passed);
                        });
            }
        });
    }

    private static Proposal withoutReceipts(Proposal proposal) {
        return proposal.command() instanceof Command.InTerm bound && bound.command() instanceof PageChunk chunk
                ? new Proposal(proposal.id(), new Command.InTerm(bound.term(), chunk.withReceipts(List.of())))
                : proposal;
    }

    private void applySlowly(Replica replica, List<?> entries) throws InterruptedException {
        for (Object entry : entries) {
            TimeUnit.MILLISECONDS.sleep(entryMillis);
            replica.apply(List.of((CommittedEntry) entry));
        }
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
