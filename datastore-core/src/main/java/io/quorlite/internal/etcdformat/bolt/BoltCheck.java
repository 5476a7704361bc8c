package io.quorlite.internal.etcdformat.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the structure of a whole bbolt file, including the buckets that no reader visits. Every reachable page must be
 * valid and belong to exactly one tree, and the keys of every subtree must ascend within the bounds that its parent
 * states. This detects zeroed, missing and misplaced pages, and most copies of a file that was being written. It cannot
 * detect a changed byte in a value. Needs one bit of memory per page. Not thread-safe.
 */
public final class BoltCheck {
    /** The depth limit, counted through nested buckets too. */
    private static final int DEPTH_MAX = 64;

    private static final int BUCKET_HEADER_BYTES = 2 * Long.BYTES;

    private final PageFile pages;
    private final BitSet used = new BitSet();

    private BoltCheck(PageFile pages) {
        this.pages = pages;
    }

    /**
     * Reads every page that is in use.
     *
     * @throws CorruptBoltException if the structure is corrupt
     */
    public static void check(Path file) throws IOException {
        try (PageFile pages = PageFile.open(file)) {
            if (pages.meta().pages() > Integer.MAX_VALUE) {
                throw new CorruptBoltException("the file states an impossible number of pages: "
                        + pages.meta().pages());
            }
            BoltCheck check = new BoltCheck(pages);
            check.tree(check.claim(pages.meta().root()), null, null, 0);
        }
    }

    /** Reads a page, and marks it and its overflow pages as used. */
    private BoltPage claim(long id) throws IOException {
        BoltPage page = pages.page(id);
        int first = (int) id;
        int end = (int) (id + page.length() / pages.meta().pageSize());
        if (!used.get(first, end).isEmpty()) {
            throw page.corrupt("is referenced twice, or overlaps another page");
        }
        used.set(first, end);
        return page;
    }

    /** Checks a subtree whose keys must be at least {@code low} and less than {@code high}; null is no bound. */
    private void tree(BoltPage page, byte @Nullable [] low, byte @Nullable [] high, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw page.corrupt("is nested more than " + DEPTH_MAX + " levels deep");
        }
        if (page.count() == 0 && low != null) {
            throw page.corrupt("is empty, but is not the root of its bucket");
        }
        byte[] key = page.count() == 0 ? null : key(page, 0);
        if (key != null && low != null && Arrays.compareUnsigned(key, low) < 0) {
            throw page.corrupt("has a key below the range that its parent page states");
        }
        for (int element = 0; key != null; element++) {
            boolean last = element == page.count() - 1;
            byte[] next = last ? high : key(page, element + 1);
            if (next != null && Arrays.compareUnsigned(key, next) >= 0) {
                throw page.corrupt(
                        last
                                ? "has a key above the range that its parent page states"
                                : "has keys that are out of order");
            }
            if (page.isBranch()) {
                tree(claim(page.childPage(element)), key, next, depth + 1);
            } else {
                byte[] value = page.value(element); // throws if the value lies outside the page
                if (page.isBucket(element)) {
                    tree(bucketRoot(value), null, null, depth + 1);
                }
            }
            key = last ? null : next;
        }
    }

    private static byte[] key(BoltPage page, int element) throws IOException {
        return page.isBranch() ? page.childKey(element) : page.key(element);
    }

    private BoltPage bucketRoot(byte[] bucket) throws IOException {
        if (bucket.length < BUCKET_HEADER_BYTES) {
            throw new CorruptBoltException("a bbolt bucket has a truncated header");
        }
        ByteBuffer value = ByteBuffer.wrap(bucket).order(ByteOrder.LITTLE_ENDIAN);
        long root = value.getLong(0);
        return root == 0 ? BoltPage.inline(value.position(BUCKET_HEADER_BYTES).slice()) : claim(root);
    }
}
