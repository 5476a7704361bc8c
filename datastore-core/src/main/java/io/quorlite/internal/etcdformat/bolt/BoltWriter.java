package io.quorlite.internal.etcdformat.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Writes a new bbolt file sequentially. Buckets must be added in name order, and their entries in key order. The file
 * has no free pages, and is not a valid database until {@link #finish} is called. Not thread-safe.
 */
public final class BoltWriter implements Closeable {
    private static final int PAGE_SIZE = 4096;

    private final PageOutput output;
    private final TreeWriter buckets;
    private byte @Nullable [] name;
    private @Nullable TreeWriter entries;

    private BoltWriter(PageOutput output) {
        this.output = output;
        this.buckets = new TreeWriter(output);
    }

    /**
     * Opens a writer.
     *
     * @param file an existing, empty file
     */
    public static BoltWriter open(Path file) throws IOException {
        return open(file, PAGE_SIZE);
    }

    static BoltWriter open(Path file, int pageSize) throws IOException {
        return new BoltWriter(PageOutput.open(file, pageSize));
    }

    /** Starts a bucket and ends the previous one. */
    public void begin(String bucket) throws IOException {
        endBucket();
        name = bucket.getBytes(StandardCharsets.UTF_8);
        entries = new TreeWriter(output);
    }

    /** Adds an entry to the current bucket. */
    public void put(byte[] key, byte[] value) throws IOException {
        if (entries == null) {
            throw new IllegalStateException("no bucket is open; call begin() first");
        }
        entries.entry(key, value, 0);
    }

    /** Completes the file without syncing it. No entries may be added afterwards. */
    public void finish() throws IOException {
        endBucket();
        output.finish(buckets.finish());
    }

    private void endBucket() throws IOException {
        if (name != null && entries != null) {
            ByteBuffer bucket = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            buckets.entry(name, bucket.putLong(0, entries.finish()).array(), BoltPage.BUCKET);
        }
        name = null;
        entries = null;
    }

    @Override
    public void close() throws IOException {
        output.close();
    }
}
