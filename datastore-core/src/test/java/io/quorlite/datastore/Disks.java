package io.quorlite.datastore;

import io.quorlite.disk.Volume;
import io.quorlite.history.Store;
import java.util.function.LongSupplier;

/** Creates member environments with a fake disk volume. */
final class Disks {
    private static final Volume UNLIMITED = new Volume() {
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
    static MemberEnvironment unlimited(
            LongSupplier nanoClock, LongSupplier random, MemberEnvironment.Threads threads, Store.Factory stores) {
        return unlimited(nanoClock, random, threads, stores, HeapLimits.ofThisProcess());
    }

    static MemberEnvironment unlimited(
            LongSupplier nanoClock,
            LongSupplier random,
            MemberEnvironment.Threads threads,
            Store.Factory stores,
            HeapLimits heap) {
        return new MemberEnvironment(nanoClock, random, threads, stores, directory -> UNLIMITED, heap);
    }

    /** Returns the real environment, with {@code volume} as its disk. */
    static MemberEnvironment on(Volume volume) {
        MemberEnvironment real = MemberEnvironment.REAL;
        return new MemberEnvironment(
                real.nanoClock(), real.random(), real.threads(), real.stores(), directory -> volume);
    }
}
