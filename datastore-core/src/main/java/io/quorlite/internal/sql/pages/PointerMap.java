package io.quorlite.internal.sql.pages;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the b-trees to which pages belong. With {@code auto_vacuum}, SQLite stores the type and the parent of each page
 * in <a href="https://sqlite.org/fileformat2.html#pointer_map_or_ptrmap_pages">pointer map pages</a>. Belongs to one
 * version of a database. Not thread-safe.
 */
final class PointerMap {
    private static final int RESERVED_BYTES_AT = 20;
    private static final int LARGEST_ROOT_AT = 52;
    private static final int LOCK_BYTE_AT = 1 << 30;
    private static final int ENTRY_BYTES = 5;
    private static final int ROOT = 1;
    private static final int FREE = 2;

    /** Limits the work for one commit, and the memory of the maps. */
    private static final int MAPS_MAX = 256;

    private final PageImage image;
    private final int pageBytes;
    private final int entries;
    private final Map<Integer, ByteBuffer> read = new HashMap<>();

    PointerMap(PageImage image, int pageBytes) throws IOException {
        this.image = image;
        this.pageBytes = pageBytes;
        this.entries = (pageBytes - Byte.toUnsignedInt(page(1).get(RESERVED_BYTES_AT))) / ENTRY_BYTES;
    }

    private ByteBuffer page(int number) throws IOException {
        ByteBuffer page = read.get(number);
        if (page == null) {
            page = ByteBuffer.allocate(pageBytes);
            image.read(number, page.array());
            read.put(number, page);
        }
        return page;
    }

    /** Returns the number of the map page that describes {@code page}. */
    private int mapOf(int page) {
        int map = (page - 2) / (entries + 1) * (entries + 1) + 2;
        return map == LOCK_BYTE_AT / pageBytes + 1 ? map + 1 : map;
    }

    /** Returns the root pages above {@code pages}, without the schema's. Returns none if any root is unknown. */
    Set<Integer> roots(List<Integer> pages) throws IOException {
        if (page(1).getInt(LARGEST_ROOT_AT) == 0) {
            return Set.of();
        }
        Set<Integer> roots = new HashSet<>();
        Set<Integer> visited = new HashSet<>();
        for (int page : pages) {
            while (page > 1 && page <= image.pageCount() && page > mapOf(page) && visited.add(page)) {
                ByteBuffer map = page(mapOf(page));
                int at = ENTRY_BYTES * (page - mapOf(page) - 1);
                if (map.get(at) == 0 || read.size() > MAPS_MAX) {
                    return Set.of();
                }
                if (map.get(at) == ROOT) {
                    roots.add(page);
                }
                page = map.get(at) == ROOT || map.get(at) == FREE ? 0 : map.getInt(at + 1);
            }
        }
        return roots;
    }
}
