package io.quorlite.datastore;

import io.quorlite.disk.Volume;
import io.quorlite.history.Store;
import java.util.function.LongSupplier;

/** Creates member environments with a fake disk volume. */
final class Disks {
    private static final Volume ENDLESS = new Volume() {
        @Override
        public long totalBytes() {
            return Long.MAX_VALUE;
        }

        @Override
        public long freeBytes() {
            return Long.MAX_VALUE;
        }
    };

    private Disks() {}

    /** Returns an environment whose disk is never full and has no reserve file. */
    static Surroundings endless(
            LongSupplier nanoClock, LongSupplier random, Surroundings.Threads threads, Store.Factory stores) {
        return endless(nanoClock, random, threads, stores, HeapLimits.ofThisProcess());
    }

    static Surroundings endless(
            LongSupplier nanoClock,
            LongSupplier random,
            Surroundings.Threads threads,
            Store.Factory stores,
            HeapLimits heap) {
        return new Surroundings(nanoClock, random, threads, stores, directory -> ENDLESS, heap);
    }

    /** Returns the real environment, with {@code volume} as its disk. */
    static Surroundings on(Volume volume) {
        Surroundings real = Surroundings.REAL;
        return new Surroundings(real.nanoClock(), real.random(), real.threads(), real.stores(), directory -> volume);
    }
}
