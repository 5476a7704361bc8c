package io.quorlite.node.internal.host.config;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Reads user-edited text files in UTF-8 or UTF-16, with or without a byte-order mark. Legacy code pages cannot be
 * detected reliably and are rejected.
 */
public final class TextFile {
    private static final long BYTES_MAX = 1 << 20;

    private TextFile() {}

    /**
     * Reads a text file.
     *
     * @throws AgentException if the file is missing, too large, or not in a supported encoding
     */
    public static String read(Path file) throws IOException {
        if (!Files.exists(file) && Files.notExists(file)) {
            throw new AgentException(ExitCode.USAGE, "file " + file + " does not exist");
        }
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new AgentException(
                        ExitCode.USAGE,
                        file + " is too large: " + Sizes.format(Files.size(file)) + "; the limit is 1 MiB");
            }
            return decode(file.toString(), Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw new AgentException(ExitCode.USAGE, "file " + file + " does not exist");
        }
    }

    /**
     * Decodes text in the detected encoding.
     *
     * @param source the input's name, for error messages
     */
    public static String decode(String source, byte[] bytes) {
        Charset charset = charset(bytes);
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        CoderResult result = decoder.decode(in, out, true);
        if (result.isError()) {
            throw undecodable(source, charset, bytes, in.position());
        }
        String text = out.flip().toString();
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }

    /**
     * Detects the encoding. Without a byte-order mark, relies on the first character being ASCII: in UTF-16, the
     * position of its zero byte gives the byte order.
     */
    private static Charset charset(byte[] bytes) {
        int first = bytes.length > 0 ? bytes[0] & 0xff : -1;
        int second = bytes.length > 1 ? bytes[1] & 0xff : -1;
        if ((first == 0xff && second == 0xfe) || (first > 0 && second == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        if ((first == 0xfe && second == 0xff) || (first == 0 && second > 0)) {
            return StandardCharsets.UTF_16BE;
        }
        return StandardCharsets.UTF_8;
    }

    private static AgentException undecodable(String source, Charset charset, byte[] bytes, int at) {
        String before = new String(bytes, 0, at, charset);
        int line = 1 + (int) before.lines().count() - (before.isEmpty() || before.endsWith("\n") ? 0 : 1);
        String rest = new String(bytes, at, Math.min(20, bytes.length - at), StandardCharsets.ISO_8859_1);
        return new AgentException(
                ExitCode.USAGE,
                "ENCODING",
                source + ", line " + line + ": the text starting at '"
                        + rest.lines().findFirst().orElse("") + "' is not valid " + charset.name() + ".",
                "Save the file as UTF-8, or convert it, for example with iconv -f WINDOWS-1252 -t UTF-8.");
    }
}
