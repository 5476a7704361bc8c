package io.quorlite.datastore;

import io.quorlite.disk.Volume;
import io.quorlite.history.SqliteStore;
import io.quorlite.history.Store;
import java.security.SecureRandom;
import java.util.function.LongSupplier;

/**
 * What a member takes from outside itself, its log aside. A simulation gives
 * it a clock, threads and a store of its own.
 *
 * @param nanoClock a monotonic clock, in nanoseconds
 * @param random numbers that no other life of this member draws again
 * @param volumes what the disk of the member's directory has room for
 */
record Surroundings(
        LongSupplier nanoClock,
        LongSupplier random,
        Threads threads,
        Store.Factory stores,
        Volume.Finder volumes,
        HeapLimits heap) {

    Surroundings(
            LongSupplier nanoClock, LongSupplier random, Threads threads, Store.Factory stores, Volume.Finder volumes) {
        this(nanoClock, random, threads, stores, volumes, HeapLimits.ofThisProcess());
    }

    static final Surroundings REAL = new Surroundings(
            System::nanoTime, new SecureRandom()::nextLong, NodeThreads::start, SqliteStore.FACTORY, Volume::local);

    /** Starts a member's threads. */
    interface Threads {
        NodeThreads start(String node, int readThreads);
    }
}
