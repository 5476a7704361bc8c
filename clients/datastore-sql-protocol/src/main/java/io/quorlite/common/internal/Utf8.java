package io.quorlite.common.internal;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The decoding of stored text. SQLite does not validate UTF-8, so a TEXT value can hold any bytes. */
public final class Utf8 {
    private Utf8() {}

    /** Returns the string that the bytes encode, or null if they are not valid UTF-8. */
    public static @Nullable String decode(byte[] bytes) {
        // This constructor is faster than a CharsetDecoder, and marks each error with U+FFFD.
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf('\ufffd') < 0 || Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes) ? text : null;
    }
}
