package io.quorlite.datastore;

import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.storage.disk.Volume;
import java.util.function.LongSupplier;

/** Creates member environments with a fake disk volume. */
public final class Disks {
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
    public static MemberEnvironment unlimited(
            LongSupplier nanoClock, LongSupplier random, MemberEnvironment.Threads threads, Store.Factory stores) {
        return unlimited(nanoClock, random, threads, stores, HeapLimits.ofThisProcess());
    }

    public static MemberEnvironment unlimited(
            LongSupplier nanoClock,
            LongSupplier random,
            MemberEnvironment.Threads threads,
            Store.Factory stores,
            HeapLimits heap) {
        return new MemberEnvironment(nanoClock, random, threads, stores, directory -> UNLIMITED, heap);
    }

    /** Returns the real environment, with {@code volume} as its disk. */
    public static MemberEnvironment on(Volume volume) {
        MemberEnvironment real = MemberEnvironment.REAL;
        return new MemberEnvironment(
                real.nanoClock(), real.random(), real.threads(), real.stores(), directory -> volume);
    }
}
