package io.quorlite.benchmarks.dqlite;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A query's result, reduced to the row count and the last integer value. Every cell is still decoded, as an application
 * would do. Not thread-safe.
 */
public final class DqliteRows {
    private static final long MORE_ROWS = 0xeeeeeeeeeeeeeeeeL;
    private static final long END_OF_ROWS = 0xffffffffffffffffL;

    private static final int INTEGER = 1;
    private static final int TEXT = 3;
    private static final int NULL = 5;

    private long count;
    private long lastInteger;

    public long count() {
        return count;
    }

    public long lastInteger() {
        return lastInteger;
    }

    /** Decodes one part of the response, and returns whether more parts follow. */
    boolean read(ByteBuffer part) throws IOException {
        int columns = (int) part.getLong();
        for (int i = 0; i < columns; i++) {
            DqliteConnection.text(part);
        }
        while (part.hasRemaining()) {
            long mark = part.getLong(part.position());
            if (mark == MORE_ROWS || mark == END_OF_ROWS) {
                return mark == MORE_ROWS;
            }
            row(part, columns);
        }
        throw new IOException("dqlite's query response has no end marker");
    }

    /** Decodes one row. A row starts with its cells' types, four bits each, padded to a multiple of eight bytes. */
    private void row(ByteBuffer part, int columns) throws IOException {
        int types = part.position();
        int words = (columns + 2 * Message.WORD - 1) / (2 * Message.WORD);
        part.position(types + words * Message.WORD);
        for (int i = 0; i < columns; i++) {
            int type = part.get(types + i / 2) >> (i % 2 * 4) & 0xf;
            switch (type) {
                case INTEGER -> lastInteger = part.getLong();
                case TEXT -> DqliteConnection.text(part);
                case NULL -> part.getLong();
                default -> throw new IOException("this client does not support dqlite's value type " + type);
            }
        }
        count++;
    }
}
