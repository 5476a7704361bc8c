package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.log.DiskFile;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.raft.transport.FaultyNetwork;
import io.quorlite.internal.raft.transport.FaultyTransport;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Wraps the real disk, and blocks writes to log segments while the gate is shut. */
public final class GatedDisk {
    private final Disk wrapped;
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile boolean gatesVotes;
    private volatile long syncMillis;
    private volatile CountDownLatch gate = new CountDownLatch(0);

    public GatedDisk() {
        this(Disk.local());
    }

    public GatedDisk(Disk wrapped) {
        this.wrapped = wrapped;
    }

    /** Creates a replicated log on this disk. */
    public Replication log(RaftConfig config) {
        return new RaftReplication(
                config, new RaftEnvironment(disk(), RaftEnvironment.REAL.transports(), RaftEnvironment.REAL.timers()));
    }

    /** Creates a replicated log on this disk and on a faulty network. */
    public Replication log(RaftConfig config, FaultyNetwork network) {
        return new RaftReplication(config, environment(network));
    }

    RaftEnvironment environment(FaultyNetwork network) {
        return new RaftEnvironment(
                disk(),
                (transport, book, admission) -> new FaultyTransport(network, transport, book, admission),
                RaftEnvironment.REAL.timers());
    }

    /** Makes each sync of a file take {@code millis} longer. */
    public void delaySyncs(long millis) {
        syncMillis = millis;
    }

    public void shut() {
        if (gate.getCount() == 0) {
            gate = new CountDownLatch(1);
        }
    }

    /** Blocks the writes to the vote file too, as a disk does that hangs completely. */
    public void shutWithVotes() {
        gatesVotes = true;
        shut();
    }

    public void open() {
        gate.countDown();
    }

    /** Returns the number of blocked writes. */
    public int waiting() {
        return waiting.get();
    }

    Disk disk() {
        return proxy(Disk.class, wrapped, "");
    }

    private <T> T proxy(Class<T> type, T real, String path) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    boolean gated = path.endsWith(".segment") || (gatesVotes && path.endsWith("vote"));
                    if (gated && method.getName().equals("write")) {
                        pass();
                    }
                    if (method.getName().equals("force")) {
                        TimeUnit.MILLISECONDS.sleep(syncMillis);
                    }
                    Object result = call(real, method, arguments);
                    return result instanceof DiskFile file
                            ? proxy(DiskFile.class, file, String.valueOf(arguments[0]))
                            : result;
                }));
    }

    /** Waits uninterruptibly for the gate to open, like a blocking system call. */
    private void pass() {
        boolean interrupted = false;
        waiting.incrementAndGet();
        for (boolean passed = false; !passed; ) {
            try {
                gate.await();
                passed = true;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        waiting.decrementAndGet();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static Object call(Object real, Method method, Object[] arguments) throws Throwable {
        try {
            method.setAccessible(true);
            return method.invoke(real, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
