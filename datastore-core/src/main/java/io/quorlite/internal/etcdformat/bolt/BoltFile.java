package io.quorlite.internal.etcdformat.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a bbolt file, which must not be modified meanwhile. Structural corruption causes a {@link CorruptBoltException}
 * and never an endless loop. Corrupt values go undetected, because bbolt has no checksums for them. Not thread-safe.
 */
public final class BoltFile implements Closeable {
    /** The number of leading bytes needed to recognize a bbolt file. */
    public static final int HEAD_LENGTH = BoltPage.HEADER_LENGTH + BoltMeta.LENGTH;

    /** The tree depth limit. Even with two children per branch, a deeper tree would not fit on any disk. */
    private static final int DEPTH_MAX = 48;

    private final PageFile pages;

    private BoltFile(PageFile pages) {
        this.pages = pages;
    }

    /** Receives the entries of a bucket. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * Receives one entry.
         *
         * @param value a new array that the visitor may keep
         */
        void entry(byte[] key, byte[] value) throws IOException;
    }

    /**
     * Returns whether a file starts like a bbolt database.
     *
     * @param head the first {@link #HEAD_LENGTH} bytes of the file, or fewer if the file is shorter
     */
    public static boolean isBoltFile(byte[] head) {
        return head.length == HEAD_LENGTH
                && BoltMeta.hasMagic(ByteBuffer.wrap(head, BoltPage.HEADER_LENGTH, BoltMeta.LENGTH));
    }

    public static BoltFile open(Path file) throws IOException {
        return new BoltFile(PageFile.open(file));
    }

    /** Returns the size of the database in bytes. The file may be longer. */
    public long length() {
        return pages.meta().pages() * pages.meta().pageSize();
    }

    /**
     * Visits the entries of a bucket in key order.
     *
     * @return whether the bucket exists
     */
    public boolean visit(String bucket, Visitor visitor) throws IOException {
        byte[] name = bucket.getBytes(StandardCharsets.UTF_8);
        Walk search = new Walk((page, element, key) -> {
            if (!Arrays.equals(key, name) || !page.isBucket(element)) {
                return false;
            }
            entries(page.value(element), visitor);
            return true;
        });
        return search.pages(pages.page(pages.meta().root()), 0);
    }

    /**
     * Visits the entries of a bucket, skipping nested buckets.
     *
     * @param bucket the bucket header (root page ID and sequence counter), followed by the inline page if the root page
     *     ID is 0
     */
    private void entries(byte[] bucket, Visitor visitor) throws IOException {
        ByteBuffer value = ByteBuffer.wrap(bucket).order(ByteOrder.LITTLE_ENDIAN);
        if (bucket.length < 2 * Long.BYTES) {
            throw new CorruptBoltException("a bbolt bucket has a truncated header");
        }
        long root = value.getLong(0);
        BoltPage top =
                root == 0 ? BoltPage.inline(value.position(2 * Long.BYTES).slice()) : pages.page(root);
        Walk walk = new Walk((page, element, key) -> {
            if (!page.isBucket(element)) {
                visitor.entry(key, page.value(element));
            }
            return false;
        });
        walk.pages(top, 0);
    }

    @Override
    public void close() throws IOException {
        pages.close();
    }

    @FunctionalInterface
    private interface Elements {
        /** Visits a leaf element, and returns true to stop the traversal. */
        boolean element(BoltPage page, int element, byte[] key) throws IOException;
    }

    /**
     * A traversal of the leaves of one tree. It terminates even on a corrupt file, because it limits the number of
     * pages visited and requires ascending keys.
     */
    private final class Walk {
        private final Elements elements;
        private byte @Nullable [] last;
        private long pagesLeft = pages.meta().pages();

        Walk(Elements elements) {
            this.elements = elements;
        }

        boolean pages(BoltPage page, int depth) throws IOException {
            if (--pagesLeft < 0 || depth > DEPTH_MAX) {
                throw page.corrupt("is part of a cycle in the B+ tree");
            }
            for (int element = 0; element < page.count(); element++) {
                if (page.isBranch() ? pages(pages.page(page.childPage(element)), depth + 1) : leaf(page, element)) {
                    return true;
                }
            }
            return false;
        }

        private boolean leaf(BoltPage page, int element) throws IOException {
            byte[] key = page.key(element);
            if (last != null && Arrays.compareUnsigned(last, key) >= 0) {
                throw page.corrupt("has keys that are out of order");
            }
            last = key;
            return elements.element(page, element, key);
        }
    }
}
