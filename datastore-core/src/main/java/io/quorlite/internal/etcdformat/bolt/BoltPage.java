package io.quorlite.internal.etcdformat.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A bbolt page and its elements: entries in a leaf, child pages in a branch. The content is untrusted: an offset that
 * points outside the page is reported as corruption.
 */
final class BoltPage {
    static final int HEADER_LENGTH = 16;
    static final int ELEMENT_LENGTH = 16;

    static final int BRANCH = 1;
    static final int LEAF = 2;
    static final int META = 4;

    /** The flag that marks a leaf element as a nested bucket: the element's value is a bucket header. */
    static final int BUCKET = 1;

    /** The size limit for a key or value. Far more than etcd stores in one request, and small enough for any heap. */
    static final int ENTRY_BYTES_MAX = 64 << 20;

    private final String name;
    private final long length;
    private final ByteBuffer beginning;
    private final OverflowReader rest;

    /** Reads the parts of a page that lie beyond the initially loaded bytes. */
    @FunctionalInterface
    interface OverflowReader {
        ByteBuffer read(long offset, int length) throws IOException;
    }

    /**
     * Creates a page from its first bytes; {@code rest} reads the remainder on demand.
     *
     * @param name the page's name in error messages
     * @param beginning the first bytes of the page, including at least all element headers
     */
    BoltPage(String name, long length, ByteBuffer beginning, OverflowReader rest) throws CorruptBoltException {
        this.name = name;
        this.length = length;
        this.beginning = beginning.order(ByteOrder.LITTLE_ENDIAN);
        this.rest = rest;
        if (!isBranch() && kind() != LEAF) {
            throw corrupt("is neither a branch nor a leaf");
        }
        if (isBranch() && count() == 0) {
            throw corrupt("is a branch without children");
        }
    }

    /** Parses an inline page. bbolt stores the only page of a small bucket in the bucket's value. */
    static BoltPage inline(ByteBuffer value) throws CorruptBoltException {
        String name = "an inline bbolt page";
        int length = value.remaining();
        if (length < HEADER_LENGTH || headerBytes(value) > length) {
            throw new CorruptBoltException(name + " is truncated");
        }
        return new BoltPage(name, length, value, (offset, wanted) -> {
            throw new AssertionError("unexpected read past an inline page, which is fully in memory");
        });
    }

    /** Returns the combined size of the page header and the element headers in bytes. */
    static int headerBytes(ByteBuffer header) {
        return HEADER_LENGTH
                + ELEMENT_LENGTH
                        * Short.toUnsignedInt(
                                header.slice().order(ByteOrder.LITTLE_ENDIAN).getShort(10));
    }

    private int kind() {
        return beginning.getShort(8);
    }

    boolean isBranch() {
        return kind() == BRANCH;
    }

    int count() {
        return Short.toUnsignedInt(beginning.getShort(10));
    }

    /** Returns the key of a leaf element. */
    byte[] key(int element) throws IOException {
        int at = at(element);
        long start = start(at);
        if (element > 0 && start < end(at(element - 1))) {
            throw corrupt("has elements that overlap");
        }
        return bytes(start, number(at + 8));
    }

    /** Returns the value of a leaf element. */
    byte[] value(int element) throws IOException {
        int at = at(element);
        return bytes(start(at) + number(at + 8), number(at + 12));
    }

    /** Returns whether a leaf element is a bucket. */
    boolean isBucket(int element) {
        return (beginning.getInt(at(element)) & BUCKET) != 0;
    }

    /** Returns the child page ID of a branch element. */
    long childPage(int element) {
        return beginning.getLong(at(element) + 8);
    }

    /** Returns the key of a branch element: the lower bound of the keys in its child page. */
    byte[] childKey(int element) throws IOException {
        int at = at(element);
        return bytes(at + number(at), number(at + 4));
    }

    /** Returns the size of the page in bytes, including its overflow pages. */
    long length() {
        return length;
    }

    private static int at(int element) {
        return HEADER_LENGTH + element * ELEMENT_LENGTH;
    }

    private long number(int at) {
        return Integer.toUnsignedLong(beginning.getInt(at));
    }

    /** Returns the offset of the key of the element whose header is at {@code at}. The value follows the key. */
    private long start(int at) {
        return at + number(at + 4);
    }

    private long end(int at) {
        return start(at) + number(at + 8) + number(at + 12);
    }

    private byte[] bytes(long from, long size) throws IOException {
        if (from < headerBytes(beginning) || from + size > length) {
            throw corrupt("has an element outside the page's bounds");
        }
        if (size > ENTRY_BYTES_MAX) {
            throw corrupt(
                    "has an entry of " + size + " bytes, which exceeds the limit of " + ENTRY_BYTES_MAX + " bytes");
        }
        byte[] bytes = new byte[(int) size];
        if (from + size <= beginning.limit()) {
            beginning.get((int) from, bytes);
        } else {
            rest.read(from, bytes.length).get(bytes);
        }
        return bytes;
    }

    CorruptBoltException corrupt(String problem) {
        return new CorruptBoltException(name + " " + problem);
    }
}
