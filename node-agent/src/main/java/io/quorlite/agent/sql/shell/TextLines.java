package io.quorlite.agent.sql.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The decoder of scripts and CSV files. It returns each line as soon as the line has arrived, so a file and a pipe that
 * is still being written give the same text. Not thread-safe.
 *
 * <p>The first bytes identify UTF-16, and UTF-8 with a byte order mark. Otherwise, the first line that is not ASCII
 * decides: UTF-8 if the line is valid UTF-8, and Windows-1252 if not. A line that does not fit the encoding is an
 * error; no character is ever replaced.
 */
final class TextLines implements Closeable {
    /** The length limit of a line. */
    static final int LINE_BYTES_MAX = 32 << 20;

    /** The "ANSI" code page of Windows in Western Europe and the Americas. */
    private static final Charset WINDOWS = Charset.forName("windows-1252");

    /** The first bytes of files that users mistake for text, each with the error message. */
    private static final Map<String, String> NOT_TEXT = Map.of(
            "SQLite format 3\0", "is an SQLite database, not text; load it with: node-agent sql import FILE DATABASE",
            "PK\3\4", "is a ZIP archive or an Excel workbook, not text; unpack it, or save it as CSV",
            "\37\213", "is compressed with gzip; unpack it first",
            "\377\376\0\0", "is encoded in UTF-32; save it as UTF-8",
            "\0\0\376\377", "is encoded in UTF-32; save it as UTF-8");

    /**
     * The number of bytes to wait for before detecting the encoding: the length of the longest byte order mark. Any
     * statement or command, with its line break, is at least this long.
     */
    private static final int HEAD_BYTES_MIN = 3;

    private static final int BUFFER_BYTES = 8_192;
    private static final int END = -1;

    private final InputStream in;
    private final String source;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int limit;
    private boolean ended;
    private @Nullable Charset charset; // null while all lines were ASCII
    private int unitBytes; // the size of one code unit of the encoding; 0 before the first line
    private int line;

    /** @param source the name of the input in error messages */
    TextLines(InputStream in, String source) {
        this.in = in;
        this.source = source;
    }

    /** Returns the encoding of the lines that were read so far. */
    Charset charset() {
        return charset == null ? UTF_8 : charset;
    }

    /**
     * Returns the next line with its line break (LF, CRLF or CR), or null at the end.
     *
     * @throws AgentException if the line is too long, or is not valid in the input's encoding
     */
    @Nullable String next() throws IOException {
        if (unitBytes == 0) {
            readHead();
        }
        line++;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int unit;
        do {
            unit = peek();
            int length = unit == END
                    ? limit - position
                    : unitBytes; // include a partial last code unit, so that decoding fails
            bytes.write(buffer, position, length);
            position += length;
            if (bytes.size() > LINE_BYTES_MAX) {
                throw error("is longer than " + LINE_BYTES_MAX + " bytes; split it");
            }
        } while (unit != END && unit != '\n' && (unit != '\r' || peek() == '\n'));
        return bytes.size() == 0 ? null : decode(bytes.toByteArray());
    }

    private int peek() throws IOException {
        if (!fill(unitBytes)) {
            return END;
        }
        int first = buffer[position] & 0xff;
        if (unitBytes == 1) {
            return first;
        }
        int second = buffer[position + 1] & 0xff;
        return UTF_16LE.equals(charset) ? second << 8 | first : first << 8 | second;
    }

    /** Waits until {@code count} bytes are buffered. Returns false if the input ends first. */
    private boolean fill(int count) throws IOException {
        while (limit - position < count && !ended) {
            System.arraycopy(buffer, position, buffer, 0, limit - position);
            limit -= position;
            position = 0;
            int read = in.read(buffer, limit, buffer.length - limit);
            ended = read < 0;
            limit += Math.max(0, read);
        }
        return limit - position >= count;
    }

    private void readHead() throws IOException {
        fill(HEAD_BYTES_MIN);
        String head = new String(buffer, 0, limit, ISO_8859_1);
        NOT_TEXT.forEach((start, problem) -> {
            if (head.startsWith(start)) {
                throw new AgentException(ExitCode.USAGE, "ENCODING", source + " " + problem, "");
            }
        });
        int[] zeros = new int[2]; // in UTF-16, every other byte of Latin text is zero
        for (int i = 0; i < limit; i++) {
            zeros[i % 2] += buffer[i] == 0 ? 1 : 0;
        }
        if (head.startsWith("\357\273\277")) {
            charset = UTF_8;
            position = 3;
        } else if (head.startsWith("\377\376") || head.startsWith("\376\377")) {
            charset = head.startsWith("\377") ? UTF_16LE : UTF_16BE;
            position = 2;
        } else if (zeros[0] + zeros[1] > limit / 4) {
            charset = zeros[1] > zeros[0] ? UTF_16LE : UTF_16BE;
        }
        unitBytes = charset == null || charset.equals(UTF_8) ? 1 : 2;
    }

    private String decode(byte[] bytes) {
        String text = decodeStrictly(bytes, charset());
        if (charset == null) {
            if (text == null) {
                charset = WINDOWS;
                text = decodeStrictly(bytes, WINDOWS);
            } else if (text.length() < bytes.length) {
                charset = UTF_8;
            }
        }
        if (WINDOWS.equals(charset) && containsUtf8(bytes)) {
            throw error("contains UTF-8, but other text up to that line is not UTF-8; save all of it as UTF-8");
        }
        if (text == null) {
            throw error(
                    WINDOWS.equals(charset)
                            ? "is neither UTF-8 nor Windows-1252; save the text as UTF-8"
                            : "is not valid " + charset
                                    + ", the encoding of the text before it; save all of it as UTF-8");
        }
        return text;
    }

    /**
     * Returns whether a line almost certainly contains UTF-8: an accented letter of Latin-1, or several multi-byte
     * characters and no invalid byte. A single multi-byte character outside Latin-1's accented letters proves nothing,
     * because "ß…" in Windows-1252 is valid UTF-8.
     */
    private static boolean containsUtf8(byte[] bytes) {
        int leads = 0;
        for (int i = 0; i + 1 < bytes.length; i++) {
            if ((bytes[i] & 0xc0) == 0xc0 && (bytes[i + 1] & 0xc0) == 0x80) {
                if (bytes[i] == (byte) 0xc3) {
                    return true;
                }
                leads++;
            }
        }
        return leads > 1 && decodeStrictly(bytes, UTF_8) != null;
    }

    private static @Nullable String decodeStrictly(byte[] bytes, Charset charset) {
        try {
            return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    private AgentException error(String problem) {
        return new AgentException(
                ExitCode.USAGE, "ENCODING", "Line " + line + " of " + source + " " + problem + ".", "");
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
