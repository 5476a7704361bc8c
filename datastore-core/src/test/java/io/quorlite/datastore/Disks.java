package io.quorlite.datastore;

import io.quorlite.disk.Volume;
import io.quorlite.history.Store;
import java.util.function.LongSupplier;

/** Surroundings whose disk is not the machine's. */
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

    /** One that is never full, and has no reserve. */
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

    /** The machine's surroundings, but for the disk. */
    static Surroundings on(Volume volume) {
        Surroundings real = Surroundings.REAL;
        return new Surroundings(real.nanoClock(), real.random(), real.threads(), real.stores(), directory -> volume);
    }
}
