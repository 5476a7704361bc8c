package io.quorlite.remote.internal.wire;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.stream.IntStream;

/** The decoder of HPACK's Huffman code. The code is canonical, so the lengths of its codes define it. Stateless. */
final class Huffman {
    private static final int END_OF_STRING = 256;
    private static final int BITS_MAX = 30;

    /** The length in bits of each byte's code, and of the end-of-string code (RFC 7541, appendix B). */
    private static final byte[] BITS = {
        13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28,
        28, 28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15,
        6, 12, 10, 13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6,
        15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22,
        20, 20, 22, 22, 22, 23, 22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23,
        23, 24, 22, 21, 20, 22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22,
        22, 22, 23, 22, 22, 23, 26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27, 26,
        27, 24, 21, 21, 26, 26, 28, 27, 27, 27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27,
        26, 26, 27, 27, 27, 27, 27, 28, 27, 27, 27, 27, 27, 26, 30
    };

    /** The symbols in the order of their codes. */
    private static final int[] SYMBOLS = IntStream.range(0, BITS.length)
            .boxed()
            .sorted(Comparator.comparingInt(symbol -> BITS[symbol]))
            .mapToInt(Integer::intValue)
            .toArray();

    /** The number of codes of each length. */
    private static final int[] COUNTS = new int[BITS_MAX + 1];

    static {
        for (byte bits : BITS) {
            COUNTS[bits]++;
        }
    }

    private Huffman() {}

    /** Decodes all remaining bytes. Each character of the result is one decoded byte. */
    static String decode(ByteBuffer encoded) throws ProtocolException {
        StringBuilder text = new StringBuilder();
        int bits = 0;
        int rank = 0; // the position of the bits read so far among the codes and prefixes of their length
        int shorter = 0; // the number of codes that are no longer than the bits read so far
        while (encoded.hasRemaining()) {
            int next = encoded.get();
            for (int shift = Byte.SIZE - 1; shift >= 0; shift--) {
                rank = 2 * rank + ((next >> shift) & 1);
                int count = COUNTS[++bits];
                if (rank >= count) {
                    rank -= count;
                    shorter += count;
                    continue;
                }
                int symbol = SYMBOLS[shorter + rank];
                if (symbol == END_OF_STRING) {
                    throw new ProtocolException("an HTTP/2 header has an invalid Huffman code");
                }
                text.append((char) symbol);
                bits = 0;
                rank = 0;
                shorter = 0;
            }
        }
        return text.toString(); // the remaining bits are padding
    }
}
