package io.quorlite.datastore;

import io.quorlite.disk.Volume;
import io.quorlite.history.SqliteStore;
import io.quorlite.history.Store;
import java.security.SecureRandom;
import java.util.function.LongSupplier;

/**
 * A member's dependencies on its environment, apart from the Raft log. Simulations substitute the clock, threads and
 * storage.
 *
 * @param nanoClock a monotonic clock, in nanoseconds
 * @param random a source of random numbers that do not repeat across this member's process runs
 * @param volumes reports the disk space of the member's directory
 */
record MemberEnvironment(
        LongSupplier nanoClock,
        LongSupplier random,
        Threads threads,
        Store.Factory stores,
        Volume.Finder volumes,
        HeapLimits heap) {

    MemberEnvironment(
            LongSupplier nanoClock, LongSupplier random, Threads threads, Store.Factory stores, Volume.Finder volumes) {
        this(nanoClock, random, threads, stores, volumes, HeapLimits.ofThisProcess());
    }

    static final MemberEnvironment REAL = new MemberEnvironment(
            System::nanoTime, new SecureRandom()::nextLong, NodeThreads::start, SqliteStore.FACTORY, Volume::local);

    /** Starts a member's threads. */
    interface Threads {
        NodeThreads start(String node, int readThreads);
    }
}
