package io.quorlite.internal.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** The secret from which the keys of encrypted backups are derived. */
public final class Passphrase {
    private static final int CHARS_MIN = 12;
    private static final int BYTES_MAX = 1024;
    private static final int DERIVED_BYTES = 64;
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /**
     * The prefix of a passphrase that is not valid text and is therefore held in hexadecimal. A text passphrase is a
     * single line, so it can never start with this line break.
     */
    private static final String BINARY = "\n";

    private final String text;
    private final String textOfRelease02;

    private Passphrase(String text, String textOfRelease02) {
        this.text = text;
        this.textOfRelease02 = textOfRelease02;
    }

    /**
     * Reads a passphrase from the first line of a file, which may be UTF-8, UTF-16 with a byte order mark, or arbitrary
     * bytes. A byte order mark is not part of the passphrase.
     *
     * @throws IOException if the file cannot be read or is too long, or the line is too short
     */
    public static Passphrase in(Path file) throws IOException {
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(BYTES_MAX + 1);
        }
        // Release 0.2 kept a byte order mark, and replaced every byte that is not UTF-8 with U+FFFD.
        String lossy = firstLine(new String(content, StandardCharsets.UTF_8));
        if (content.length > BYTES_MAX || lossy.length() < CHARS_MIN) {
            throw new IOException("the passphrase in " + file + " must be one line of at least " + CHARS_MIN
                    + " characters, in a file of at most " + BYTES_MAX + " bytes");
        }
        return new Passphrase(decode(content), lossy);
    }

    private static String decode(byte[] content) {
        int end = 0;
        while (end < content.length && content[end] != '\n' && content[end] != '\r') {
            end++;
        }
        int mark = ByteBuffer.wrap(content).getChar();
        boolean utf16 = mark == 0xFEFF || mark == 0xFFFE;
        try {
            String line = firstLine(
                    utf16
                            ? StandardCharsets.UTF_16
                                    .newDecoder()
                                    .decode(ByteBuffer.wrap(content))
                                    .toString()
                            : StandardCharsets.UTF_8
                                    .newDecoder()
                                    .decode(ByteBuffer.wrap(content, 0, end))
                                    .toString());
            return line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line;
        } catch (CharacterCodingException e) {
            return BINARY + HexFormat.of().formatHex(content, 0, end);
        }
    }

    private static String firstLine(String text) {
        return text.split("\\R", 2)[0];
    }

    /**
     * Derives 64 bytes of key material with PBKDF2-HMAC-SHA256. With 600,000 iterations this takes about half a second
     * of CPU time, which also slows down brute-force attacks.
     */
    public byte[] derive(byte[] salt, int iterations) {
        return derive(text, salt, iterations);
    }

    public static byte[] derive(String decoding, byte[] salt, int iterations) {
        PBEKeySpec spec = new PBEKeySpec(decoding.toCharArray(), salt, iterations, DERIVED_BYTES * Byte.SIZE);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new AssertionError("PBKDF2 is unavailable, although every JDK must provide it", e);
        }
    }

    /** Returns the passphrase string from which the key of a new backup is derived. */
    public String text() {
        return text;
    }

    /**
     * Returns the candidate passphrase strings for decrypting a backup. There can be several, because release 0.2
     * decoded the passphrase file differently.
     */
    public List<String> decodings() {
        return Stream.of(text, textOfRelease02, BYTE_ORDER_MARK + text)
                .distinct()
                .toList();
    }

    /** Returns a sentence about invisible properties that may explain a mismatch, or an empty string. */
    public String peculiarity() {
        if (text.startsWith(BINARY)) {
            return "The passphrase is not valid UTF-8; check the file's encoding.";
        }
        if (text.matches("(?sU)\\s.*|.*\\s")) {
            return "The passphrase has a leading or trailing space, which is part of it.";
        }
        if (!Normalizer.isNormalized(text, Normalizer.Form.NFKC) || text.matches("(?s).*\\p{Cf}.*")) {
            return "The passphrase has an unusual Unicode form, such as a separate accent (NFD) or an invisible character.";
        }
        return Normalizer.isNormalized(text, Normalizer.Form.NFD)
                ? ""
                : "The passphrase has composed Unicode characters (NFC); the original may have separate accents (NFD).";
    }

    /** Returns whether both passphrases derive the same keys for new backups. */
    public boolean isSameAs(Passphrase other) {
        return text.equals(other.text);
    }
}
