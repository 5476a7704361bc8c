package io.quorlite.internal.kvstore.index;

import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.support.ProcessCaches;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the most recently written or read rows, in a ring buffer on the heap. A cache hit needs no query and no
 * thread that may block on disk I/O. The size is limited in bytes. The ring consists of large arrays (slabs) that are
 * reused, so cached rows create no work for the garbage collector. Thread-safe.
 *
 * <p>The ring starts small and grows only while there are cache misses. A small cluster reads only a few MiB, and a
 * larger ring would hold rows that are never read again.
 *
 * <p>Rows are immutable and identified by their packed revision, so an entry is never stale. Every cached row was
 * written by this process, or was read from the database and verified.
 *
 * <pre>
 *   position   counts bytes since the beginning and never wraps; slab = position / SLAB_BYTES % slabs
 *   record     packed (8)  key's previous record (8)  create revision (8)  version (8)  lease (8)
 *              value length (4)  value
 * </pre>
 *
 * Records do not cross slabs. One thread appends at a time. Readers take no lock: they copy a record and then check
 * whether its slab was evicted in the meantime. The appender publishes an eviction before it reuses the slab.
 */
public final class RowCache implements ProcessCaches.Cache {
    static final int SLAB_BYTES = 1 << 20;

    /** The largest value that is cached, in bytes. A larger value would evict too many other rows. */
    static final int VALUE_BYTES_MAX = 64 << 10;

    /** The number of slabs (1 MiB arrays) up to which the cache grows even without cache misses. */
    private static final int INITIAL_SLABS = 4;

    /**
     * Controls when the cache grows. The cache consists of slabs (1 MiB arrays). When the newest slab is full, another
     * is allocated if rows read after cache misses fill more than 1/{@code GROWTH_MISS_DIVISOR} of the full slab.
     */
    private static final int GROWTH_MISS_DIVISOR = 16;

    /** The maximum number of a key's cached versions that a lookup checks. */
    private static final int VERSIONS_MAX = 4;

    private static final int BEFORE = 8;
    private static final int CREATE = 16;
    private static final int VERSION = 24;
    private static final int LEASE = 32;
    private static final int LENGTH = 40;
    private static final int HEAD_BYTES = 44;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] @Nullable [] slabs; // the ring buffer's 1 MiB arrays; those in use are consecutive
    private int used; // number of slabs in use; guarded by this
    private long fetchedBytes; // bytes added to the newest slab after cache misses; guarded by this
    private long end = SLAB_BYTES; // guarded by this; position 0 means "not cached"
    private volatile long validFrom = SLAB_BYTES;

    /**
     * Creates an empty cache.
     *
     * @param bytesMax the maximum size, rounded up to at least two slabs; 0 disables the cache
     */
    public RowCache(long bytesMax) {
        slabs = new byte[bytesMax == 0 ? 0 : Math.max(2, (int) (bytesMax / SLAB_BYTES))][];
        ProcessCaches.register(this);
    }

    /** Evicts all rows and frees the cache's memory. The cache then grows again like a new one. */
    @Override
    public synchronized void dropContent() {
        end = (end + SLAB_BYTES - 1) / SLAB_BYTES * SLAB_BYTES;
        validFrom = end;
        VarHandle.fullFence(); // publishes the eviction before readers can see any new array
        Arrays.fill(slabs, null);
        used = 0;
    }

    /** Returns the approximate maximum size of the cached rows, in bytes. */
    public long capacity() {
        return (long) slabs.length * SLAB_BYTES;
    }

    /** Caches a row that was read from the database after a cache miss. */
    public void putAfterMiss(KeyHistory history, long packed, KeyValue kv) {
        synchronized (this) {
            fetchedBytes += kv.value().length();
            put(history, packed, kv);
        }
    }

    /**
     * Caches one version of a key.
     *
     * @param history identifies the key
     * @param packed the version's main and sub revision, packed into one number
     */
    public void put(KeyHistory history, long packed, KeyValue kv) {
        byte[] value = kv.value().unsafeArray();
        if (value.length > VALUE_BYTES_MAX || slabs.length == 0) {
            return;
        }
        synchronized (this) {
            long position = allocate(HEAD_BYTES + value.length);
            byte[] slab = slab(position);
            int at = offset(position);
            LONG.set(slab, at, packed);
            LONG.set(slab, at + BEFORE, history.cachePosition());
            LONG.set(slab, at + CREATE, kv.createRevision());
            LONG.set(slab, at + VERSION, kv.version());
            LONG.set(slab, at + LEASE, kv.lease());
            INT.set(slab, at + LENGTH, value.length);
            System.arraycopy(value, 0, slab, at + HEAD_BYTES, value.length);
            end = position + HEAD_BYTES + value.length;
            history.cachePosition(position); // publishes the record
        }
    }

    /**
     * Returns the position in the ring buffer at which to write a record of {@code bytes} bytes. If the newest slab (1
     * MiB array) is full, allocates another or evicts and reuses the oldest.
     */
    private long allocate(int bytes) {
        if (offset(end) + bytes <= SLAB_BYTES && offset(end) != 0) {
            return end;
        }
        long position = (end + SLAB_BYTES - 1) / SLAB_BYTES * SLAB_BYTES;
        if (used < slabs.length && (used < INITIAL_SLABS || fetchedBytes > SLAB_BYTES / GROWTH_MISS_DIVISOR)) {
            slabs[number(position)] = new byte[SLAB_BYTES];
            used++;
        } else {
            long oldest = position - (long) used * SLAB_BYTES;
            validFrom = oldest + SLAB_BYTES;
            VarHandle.fullFence(); // publishes the eviction before the array is overwritten
            byte[] reused = slabs[number(oldest)];
            slabs[number(oldest)] = null;
            slabs[number(position)] = reused;
        }
        fetchedBytes = 0;
        return position;
    }

    /**
     * Looks up one version of a key, and returns whether that version is cached.
     *
     * @param history identifies the key
     * @param packed the version's main and sub revision, packed into one number
     * @param scratch receives the row's metadata and, if {@code value} is true, its value
     */
    public boolean find(KeyHistory history, long packed, boolean value, Scratch scratch) {
        long position = history.cachePosition();
        for (int i = 0; i < VERSIONS_MAX && position >= validFrom; i++) {
            byte[] slab = slabs[number(position)];
            if (slab == null) {
                return false; // evicted concurrently
            }
            int at = offset(position);
            if ((long) LONG.get(slab, at) == packed) {
                return scratch.copyFrom(slab, at, value) && isStillValid(position);
            }
            long before = (long) LONG.get(slab, at + BEFORE);
            if (!isStillValid(position) || before >= position) {
                return false;
            }
            position = before;
        }
        return false;
    }

    private boolean isStillValid(long position) {
        VarHandle.acquireFence(); // keeps the earlier reads from being reordered after the check
        return position >= validFrom;
    }

    private byte[] slab(long position) {
        byte[] slab = slabs[number(position)];
        if (slab == null) {
            throw new IllegalStateException("row cache position " + position + " was never written");
        }
        return slab;
    }

    private int number(long position) {
        return (int) (position / SLAB_BYTES % slabs.length);
    }

    private static int offset(long position) {
        return (int) (position % SLAB_BYTES);
    }

    /** A reusable buffer for the result of a lookup. The next lookup overwrites it. Not thread-safe. */
    public static final class Scratch {
        long createRevision;
        long version;
        long lease;
        byte[] value = {};
        int length;

        /**
         * Copies the cached row at offset {@code at} of {@code slab} into this buffer. Returns false if the stored
         * value length is invalid, which can happen if another thread is overwriting the slab.
         */
        private boolean copyFrom(byte[] slab, int at, boolean withValue) {
            createRevision = (long) LONG.get(slab, at + CREATE);
            version = (long) LONG.get(slab, at + VERSION);
            lease = (long) LONG.get(slab, at + LEASE);
            length = withValue ? (int) INT.get(slab, at + LENGTH) : 0;
            if (length < 0 || length > SLAB_BYTES - at - HEAD_BYTES) {
                return false;
            }
            if (length > value.length) {
                value = new byte[Math.max(length, Math.min(2 * value.length, VALUE_BYTES_MAX))];
            }
            System.arraycopy(slab, at + HEAD_BYTES, value, 0, length);
            return true;
        }

        /** Returns the row in this lookup buffer as a copy that stays valid when the buffer is reused. */
        public KeyValue toKeyValue(Bytes key, long packed) {
            return new KeyValue(
                    key,
                    Bytes.wrap(Arrays.copyOf(value, length)),
                    createRevision,
                    Revision.mainOf(packed),
                    version,
                    lease);
        }
    }
}
