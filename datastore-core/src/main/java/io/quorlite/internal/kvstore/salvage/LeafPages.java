package io.quorlite.internal.kvstore.salvage;

import io.quorlite.internal.storage.sqlite.DatabaseImage;
import io.quorlite.mvcc.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds and decodes the leaf pages of tables; see https://sqlite.org/fileformat.html. Uses the pointer map instead of
 * the b-trees, so a corrupt schema or interior page hides no row.
 */
final class LeafPages {
    private static final byte TABLE_LEAF = 13;
    private static final int CELL_COUNT_AT = 3;
    private static final int CELL_POINTERS_AT = 8;
    private static final int FREE_LIST_AT = 32;
    private static final int MAP_ENTRY_BYTES = 5;
    private static final byte MAP_ROOT = 1;
    private static final byte MAP_FREE = 2;
    private static final byte MAP_TREE = 5;
    private static final int FIRST_BLOB_TYPE = 12;
    private static final int COLUMNS_MAX = 16;

    /** A row. A column is a {@code Long} or a {@code byte[]}; NULL is 0. */
    record Cell(long rowId, List<Object> columns) {
        long number(int column) {
            return columns.get(column) instanceof Long number ? number : -1;
        }

        Bytes bytes(int column) {
            return columns.get(column) instanceof byte[] bytes ? Bytes.wrap(bytes) : Bytes.EMPTY;
        }
    }

    interface Visitor {
        void cell(byte[] page, int offset) throws IOException;
    }

    private final DatabaseImage image;

    LeafPages(DatabaseImage image) {
        this.image = image;
    }

    /** Visits the cells of all leaf pages in use. Free pages still hold deleted rows, so they are skipped. */
    void visit(Visitor visitor) throws IOException {
        BitSet free = freeList();
        int mapInterval = image.pageBytes() / MAP_ENTRY_BYTES + 1;
        byte[] map = {};
        for (int number = 2; number <= image.pageCount(); number++) {
            ByteBuffer page = ByteBuffer.wrap(image.page(number));
            int entry = (number - 2) % mapInterval - 1;
            if (entry < 0) {
                map = page.array();
                continue;
            }
            byte use = map[entry * MAP_ENTRY_BYTES];
            if (page.get(0) == TABLE_LEAF
                    && (use == MAP_ROOT || use == MAP_TREE || (use != MAP_FREE && !free.get(number)))) {
                int end = Math.min(CELL_POINTERS_AT + page.getChar(CELL_COUNT_AT) * Short.BYTES, page.capacity());
                for (int at = CELL_POINTERS_AT; at < end; at += Short.BYTES) {
                    visitor.cell(page.array(), page.getChar(at));
                }
            }
        }
    }

    private BitSet freeList() throws IOException {
        BitSet free = new BitSet();
        int trunk = ByteBuffer.wrap(image.page(1)).getInt(FREE_LIST_AT);
        while (exists(trunk) && !free.get(trunk)) {
            free.set(trunk);
            ByteBuffer page = ByteBuffer.wrap(image.page(trunk));
            trunk = page.getInt();
            for (int left = page.getInt(); left > 0 && page.hasRemaining(); left--) {
                int leaf = page.getInt();
                if (exists(leaf)) {
                    free.set(leaf);
                }
            }
        }
        return free;
    }

    private boolean exists(int page) {
        return page > 0 && page <= image.pageCount();
    }

    /** Decodes a cell, or returns null if it is malformed. A last column that is not fully readable is cut short. */
    @Nullable Cell decode(byte[] page, int offset, boolean withOverflow) throws IOException {
        if (offset >= page.length) {
            return null;
        }
        try {
            ByteBuffer in = ByteBuffer.wrap(page).position(offset);
            long bytes = varint(in);
            long rowId = varint(in);
            if (bytes <= 0 || bytes > Integer.MAX_VALUE) {
                return null;
            }
            byte[] local = new byte[localBytes((int) bytes)];
            in.get(local);
            ByteArrayOutputStream payload = new ByteArrayOutputStream(local.length);
            payload.writeBytes(local);
            Set<Integer> seen = new HashSet<>();
            for (int next = withOverflow && local.length < bytes ? in.getInt() : 0;
                    payload.size() < bytes && exists(next) && seen.add(next); ) {
                byte[] overflow = image.page(next);
                payload.write(overflow, Integer.BYTES, (int)
                        Math.min(overflow.length - Integer.BYTES, bytes - payload.size()));
                next = ByteBuffer.wrap(overflow).getInt();
            }
            return new Cell(rowId, columns(ByteBuffer.wrap(payload.toByteArray())));
        } catch (BufferUnderflowException malformed) {
            return null;
        }
    }

    /** Returns the part of a payload that is stored in the leaf page, by the formula of SQLite's file format. */
    private int localBytes(int payload) {
        int most = image.pageBytes() - 35;
        int least = (image.pageBytes() - 12) * 32 / 255 - 23;
        int rest = least + (payload - least) % (image.pageBytes() - Integer.BYTES);
        return payload <= most ? payload : rest <= most ? rest : least;
    }

    private static List<Object> columns(ByteBuffer record) {
        List<Long> types = new ArrayList<>();
        for (long header = varint(record); record.position() < header && types.size() < COLUMNS_MAX; ) {
            types.add(varint(record));
        }
        List<Object> columns = new ArrayList<>();
        for (long type : types) {
            if (type >= FIRST_BLOB_TYPE) {
                byte[] blob = new byte[(int) Math.min((type - FIRST_BLOB_TYPE) / 2, record.remaining())];
                record.get(blob);
                columns.add(blob);
            } else {
                columns.add(integer((int) type, record));
            }
        }
        return columns;
    }

    private static long integer(int type, ByteBuffer record) {
        int bytes = switch (type) {
            case 1, 2, 3, 4 -> type;
            case 5 -> 6;
            case 6, 7 -> 8;
            default -> 0;
        };
        long value = bytes > 0 ? record.get() : type == 9 ? 1 : 0;
        for (int i = 1; i < bytes; i++) {
            value = value << Byte.SIZE | Byte.toUnsignedInt(record.get());
        }
        return value;
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            byte next = in.get();
            value = value << 7 | (next & 0x7f);
            if (next >= 0) {
                return value;
            }
        }
        return value << Byte.SIZE | Byte.toUnsignedInt(in.get());
    }
}
