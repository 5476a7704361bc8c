package io.quorlite.remote.internal.wire;

import java.io.ByteArrayOutputStream;
import java.net.ProtocolException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** HTTP/2's header compression without a dynamic table, which the client's settings forbid. Stateless. */
final class Hpack {
    static final String STATUS = ":status";
    static final String CONTENT_TYPE = "content-type";

    private static final int INDEXED = 0x80;
    private static final int INDEXING = 0x40;
    private static final int TABLE_SIZE = 0x20;
    private static final int NEVER_INDEXED = 0x10;
    private static final int HUFFMAN = 0x80;
    private static final int CONTINUES = 0x80;
    private static final int SEVEN_BITS = 0x7f;

    // The entries of the static table that a gRPC client needs.
    private static final int FIRST_STATUS_INDEX = 8;
    private static final List<String> STATUSES = List.of("200", "204", "206", "304", "400", "404", "500");
    private static final int CONTENT_TYPE_INDEX = 31;
    private static final int STATIC_ENTRIES = 61;

    private Hpack() {}

    /** Encodes headers in their order, as literals that no proxy may index, because one of them may be a token. */
    static byte[] encode(Map<String, String> headers) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        headers.forEach((name, value) -> {
            block.write(NEVER_INDEXED);
            write(block, name);
            write(block, value);
        });
        return block.toByteArray();
    }

    private static void write(ByteArrayOutputStream block, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        int length = bytes.length;
        if (length >= SEVEN_BITS) {
            block.write(SEVEN_BITS);
            for (length -= SEVEN_BITS; length > SEVEN_BITS; length >>>= 7) {
                block.write(length | CONTINUES);
            }
        }
        block.write(length);
        block.writeBytes(bytes);
    }

    /**
     * Decodes a header block. Omits the headers that the static table names, except the status and the content type.
     */
    static Map<String, String> decode(ByteBuffer block) throws ProtocolException {
        Map<String, String> headers = new HashMap<>();
        try {
            while (block.hasRemaining()) {
                int first = block.get(block.position());
                if ((first & INDEXED) != 0) {
                    int index = integer(block, 7);
                    if (name(index).equals(STATUS)) {
                        headers.put(STATUS, STATUSES.get(index - FIRST_STATUS_INDEX));
                    }
                } else if ((first & (INDEXING | TABLE_SIZE)) == TABLE_SIZE) {
                    integer(block, 5);
                } else {
                    int index = integer(block, (first & INDEXING) != 0 ? 6 : 4);
                    String name = index == 0 ? string(block) : name(index);
                    headers.put(name, string(block));
                }
            }
        } catch (BufferUnderflowException e) {
            throw new ProtocolException("an HTTP/2 header block is truncated");
        }
        headers.remove("");
        return headers;
    }

    /** Returns the name of a static table entry, or an empty string if the client does not need that header. */
    private static String name(int index) throws ProtocolException {
        if (index < 1 || index > STATIC_ENTRIES) {
            throw new ProtocolException("an HTTP/2 header refers to the missing table entry " + index);
        }
        if (index >= FIRST_STATUS_INDEX && index < FIRST_STATUS_INDEX + STATUSES.size()) {
            return STATUS;
        }
        return index == CONTENT_TYPE_INDEX ? CONTENT_TYPE : "";
    }

    private static int integer(ByteBuffer block, int prefixBits) throws ProtocolException {
        int prefixMax = (1 << prefixBits) - 1;
        int value = block.get() & prefixMax;
        if (value < prefixMax) {
            return value;
        }
        for (int shift = 0; shift <= 21; shift += 7) {
            int next = block.get();
            value += (next & SEVEN_BITS) << shift;
            if ((next & CONTINUES) == 0) {
                return value;
            }
        }
        throw new ProtocolException("a number in an HTTP/2 header is too large");
    }

    private static String string(ByteBuffer block) throws ProtocolException {
        boolean huffman = block.hasRemaining() && (block.get(block.position()) & HUFFMAN) != 0;
        int length = integer(block, 7);
        if (length > block.remaining()) {
            throw new BufferUnderflowException();
        }
        ByteBuffer bytes = block.slice().limit(length);
        block.position(block.position() + length);
        return huffman
                ? Huffman.decode(bytes)
                : StandardCharsets.ISO_8859_1.decode(bytes).toString();
    }
}
