package io.quorlite.internal.kvstore.file;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Corrupts a key-value database file whose history fills several pages with {@link #VALUE}s. Only {@link #VALUE_BIT}
 * changes a row, so that a scan of the rows misses the other faults. See https://sqlite.org/fileformat.html.
 */
public enum FileFault {
    VALUE_BIT {
        @Override
        void apply(ByteBuffer file) {
            int leaf = firstLeaf(file);
            int cell = leaf + unsignedShort(file, leaf + LEAF_CELLS_AT);
            int value = new String(file.array(), StandardCharsets.ISO_8859_1).indexOf(VALUE, cell);
            file.put(value, (byte) (file.get(value) ^ 4));
        }
    },
    /** A lookup by revision then descends into the wrong leaf. */
    INTERIOR_KEY {
        @Override
        void apply(ByteBuffer file) {
            file.put(firstRootCell(file) + Integer.BYTES, (byte) 0xff);
        }
    },
    /** A later write to the page then miscounts its free space. */
    FREE_BYTES_OF_LEAF {
        @Override
        void apply(ByteBuffer file) {
            file.put(firstLeaf(file) + FRAGMENTED_BYTES_AT, (byte) 40);
        }
    },
    /** A later vacuum then updates the wrong parent. */
    POINTER_MAP {
        @Override
        void apply(ByteBuffer file) {
            int page = file.getInt(firstRootCell(file));
            file.putInt(offset(file, 2) + 5 * (page - 3) + 1, 1);
        }
    },
    /** A later write then allocates a page that is in use. */
    FREELIST {
        @Override
        void apply(ByteBuffer file) {
            file.putInt(FREELIST_AT, file.getInt(firstRootCell(file))).putInt(FREELIST_AT + Integer.BYTES, 1);
        }
    };

    public static final String VALUE = "a value of the history, ".repeat(40);

    private static final int PAGE_BYTES_AT = 16;
    private static final int FREELIST_AT = 32;
    private static final int FRAGMENTED_BYTES_AT = 7;
    private static final int LEAF_CELLS_AT = 8;
    private static final int INTERIOR_CELLS_AT = 12;
    private static final byte INTERIOR_PAGE = 5;

    /** The root page of the history: after the schema, the pointer map, and the system table with its index. */
    private static final int HISTORY_ROOT = 5;

    abstract void apply(ByteBuffer file);

    /** Overwrites only the affected bytes, so the database may be open. */
    public void injectInto(Path database) throws IOException {
        byte[] before = Files.readAllBytes(database);
        byte[] after = before.clone();
        apply(ByteBuffer.wrap(after));
        try (RandomAccessFile file = new RandomAccessFile(database.toFile(), "rw")) {
            for (int at = 0; at < before.length; at++) {
                if (before[at] != after[at]) {
                    file.seek(at);
                    file.write(after[at]);
                }
            }
        }
    }

    private static int firstRootCell(ByteBuffer file) {
        int root = offset(file, HISTORY_ROOT);
        if (file.get(root) != INTERIOR_PAGE) {
            throw new IllegalStateException("the history has only one page");
        }
        return root + unsignedShort(file, root + INTERIOR_CELLS_AT);
    }

    private static int firstLeaf(ByteBuffer file) {
        return offset(file, file.getInt(firstRootCell(file)));
    }

    private static int offset(ByteBuffer file, int page) {
        return (page - 1) * unsignedShort(file, PAGE_BYTES_AT);
    }

    private static int unsignedShort(ByteBuffer file, int at) {
        return Short.toUnsignedInt(file.getShort(at));
    }
}
