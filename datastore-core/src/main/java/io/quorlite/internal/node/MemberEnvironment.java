package io.quorlite.internal.node;

import io.quorlite.internal.concurrent.NodeThreads;
import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.storage.disk.Volume;
import java.security.SecureRandom;
import java.util.function.LongSupplier;

/**
 * A member's dependencies on its environment, apart from the Raft log. Simulations substitute the clock, threads and
 * storage.
 *
 * @param nanoClock a monotonic clock, in nanoseconds
 * @param random a cryptographically secure source of random numbers, which also supplies the keys of SQL's random
 *     functions
 * @param volumes reports the disk space of the member's directory
 */
public record MemberEnvironment(
        LongSupplier nanoClock,
        LongSupplier random,
        Threads threads,
        Store.Factory stores,
        Volume.Finder volumes,
        HeapLimits heap) {

    public MemberEnvironment(
            LongSupplier nanoClock, LongSupplier random, Threads threads, Store.Factory stores, Volume.Finder volumes) {
        this(nanoClock, random, threads, stores, volumes, HeapLimits.ofThisProcess());
    }

    public static final MemberEnvironment REAL = new MemberEnvironment(
            System::nanoTime, new SecureRandom()::nextLong, NodeThreads::start, SqliteStores.FACTORY, Volume::local);

    /** Starts a member's threads. */
    public interface Threads {
        NodeThreads start(String node, int readThreads);
    }
}
