package io.quorlite.internal.etcdformat.bolt;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes one B+ tree bottom-up, each level from left to right. Keeps only the page being filled of each level in
 * memory.
 */
final class TreeWriter {
    private static final byte[] NOTHING = {};

    private final Level leaves;
    private byte @Nullable [] last;

    TreeWriter(PageOutput output) {
        this.leaves = new Level(output, BoltPage.LEAF);
    }

    /**
     * Adds an entry. Keys must be in ascending order.
     *
     * @param flags the leaf element's flags
     */
    void entry(byte[] key, byte[] value, int flags) throws IOException {
        if (last != null && Arrays.compareUnsigned(last, key) >= 0) {
            throw new IllegalArgumentException("keys must be unique and in ascending order");
        }
        last = key;
        leaves.add(new Element(key, value, flags));
    }

    /** Writes the remaining pages and returns the ID of the root page. */
    long finish() throws IOException {
        return leaves.finish();
    }

    /**
     * An element of a page.
     *
     * @param number the flags in a leaf, or the child page ID in a branch
     */
    record Element(byte[] key, byte[] value, long number) {
        int bytes() {
            return BoltPage.ELEMENT_LENGTH + key.length + value.length;
        }
    }

    private static final class Level {
        /**
         * The minimum number of children of a branch page. bbolt fails when it modifies a branch with a single child.
         */
        private static final int BRANCHES_MIN = 2;

        /**
         * The elements that share a leaf even if they overflow its page, as in bbolt. A leaf for each would be up to
         * half empty.
         */
        private static final int LEAF_ELEMENTS_MIN = 4;

        private final PageOutput output;
        private final int kind;
        private final int keptMin;
        private final List<Element> elements = new ArrayList<>();
        private long bytes = BoltPage.HEADER_LENGTH;
        private @Nullable Level parent;

        Level(PageOutput output, int kind) {
            this.output = output;
            this.kind = kind;
            this.keptMin = kind == BoltPage.BRANCH ? BRANCHES_MIN : 1;
        }

        void add(Element element) throws IOException {
            // If the page is full, write it, but hold back enough elements that they and the new element give the next
            // page at least keptMin elements.
            int written = elements.size() + 1 - keptMin;
            boolean sparse = kind == BoltPage.LEAF
                    && written < LEAF_ELEMENTS_MIN
                    && bytes < (long) LEAF_ELEMENTS_MIN * output.pageSize();
            if (bytes + element.bytes() > output.pageSize() && written >= keptMin && !sparse) {
                write(written);
            }
            elements.add(element);
            bytes += element.bytes();
        }

        private void write(int count) throws IOException {
            List<Element> written = elements.subList(0, count);
            if (parent == null) {
                parent = new Level(output, BoltPage.BRANCH);
            }
            byte[] first = written.get(0).key();
            parent.add(new Element(first, NOTHING, output.write(kind, written)));
            written.forEach(element -> bytes -= element.bytes());
            written.clear();
        }

        long finish() throws IOException {
            if (parent == null) {
                return output.write(kind, elements);
            }
            write(elements.size());
            return parent.finish();
        }
    }
}
