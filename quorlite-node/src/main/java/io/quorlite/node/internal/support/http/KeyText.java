package io.quorlite.node.internal.support.http;

import io.quorlite.internal.support.Excerpt;
import io.quorlite.mvcc.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts between binary keys and single-line text. Non-printable bytes and backslashes are escaped as {@code \xNN}.
 */
public final class KeyText {
    private static final Pattern ESCAPE = Pattern.compile("\\\\x([0-9a-fA-F]{2})");

    private KeyText() {}

    public static String of(Bytes key) {
        return Excerpt.whole(key.unsafeArray());
    }

    /** Parses an escaped key. A backslash that does not start a {@code \xNN} escape is taken literally. */
    public static Bytes parse(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        Matcher escape = ESCAPE.matcher(text);
        int at = 0;
        while (escape.find()) {
            bytes.writeBytes(text.substring(at, escape.start()).getBytes(StandardCharsets.UTF_8));
            bytes.write(Integer.parseInt(escape.group(1), 16));
            at = escape.end();
        }
        bytes.writeBytes(text.substring(at).getBytes(StandardCharsets.UTF_8));
        return Bytes.wrap(bytes.toByteArray());
    }
}
