package io.quorlite.internal.auth;

import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemTxn;
import java.nio.charset.StandardCharsets;

/**
 * Percent-encodes user and role names, which may contain any character, for use in system records. ASCII letters,
 * digits and {@code -_.@:+} are not escaped. Stateless.
 */
public final class NameEscaping {
    private static final String PLAIN = "-_.@:+";

    private NameEscaping() {}

    static String encode(String name) {
        StringBuilder text = new StringBuilder(name.length());
        for (byte one : name.getBytes(StandardCharsets.UTF_8)) {
            if (one > ' ' && (isLetterOrDigit((char) one) || PLAIN.indexOf(one) >= 0)) {
                text.append((char) one);
            } else {
                text.append('%').append(digit(one >> 4)).append(digit(one));
            }
        }
        return text.toString();
    }

    public static String decode(String text) {
        byte[] bytes = new byte[text.length()];
        int length = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '%') {
                bytes[length++] = (byte) Integer.parseInt(text, i + 1, i + 3, 16);
                i += 2;
            } else {
                bytes[length++] = (byte) c;
            }
        }
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }

    /**
     * Returns the name of the system record that stores a user or role.
     *
     * @throws AuthException if the result exceeds the length limit for record names
     */
    public static String record(String prefix, String name) {
        String record = prefix + encode(name);
        if (record.length() > SystemTxn.NAME_LENGTH_MAX) {
            throw new AuthException(
                    AuthException.Kind.REQUEST_TOO_LARGE,
                    "the user or role name is too long (" + name.length() + " characters): " + Bytes.utf8(name));
        }
        return record;
    }

    private static boolean isLetterOrDigit(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    }

    private static char digit(int half) {
        return Character.toUpperCase(Character.forDigit(half & 0xf, 16));
    }
}
