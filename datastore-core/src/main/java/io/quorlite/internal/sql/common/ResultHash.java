package io.quorlite.internal.sql.common;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A running hash of statement results, with which a replay is compared to the original run. It detects bugs and
 * corruption, but is not cryptographic. Not thread-safe.
 */
public final class ResultHash {
    private static final int NULL = 0;
    private static final int INTEGER = 1;
    private static final int REAL = 2;
    private static final int TEXT = 3;
    private static final int BLOB = 4;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer number = ByteBuffer.allocate(1 + Long.BYTES);
    private long value;

    public ResultHash(long value) {
        this.value = value;
    }

    public long value() {
        return value;
    }

    /** Adds a result row of the running statement. */
    public void row(@Nullable Object[] values) {
        add(INTEGER, values.length);
        for (Object column : values) {
            add(column);
        }
    }

    /** Adds the result code and changed-row count of a finished statement or commit, and updates the hash value. */
    public void ended(int resultCode, long changes) {
        add(INTEGER, resultCode);
        add(INTEGER, changes);
        value = SeededRandom.mixed(value ^ crc.getValue());
        crc.reset();
    }

    private void add(@Nullable Object column) {
        if (column == null) {
            add(NULL, 0);
        } else if (column instanceof Long integer) {
            add(INTEGER, integer);
        } else if (column instanceof Double real) {
            add(REAL, Double.doubleToLongBits(real));
        } else if (column instanceof byte[] blob) {
            add(BLOB, blob.length);
            crc.update(blob);
        } else {
            byte[] text = ((String) column).getBytes(StandardCharsets.UTF_8);
            add(TEXT, text.length);
            crc.update(text);
        }
    }

    private void add(int tag, long content) {
        number.clear().put((byte) tag).putLong(content).flip();
        crc.update(number);
    }
}
