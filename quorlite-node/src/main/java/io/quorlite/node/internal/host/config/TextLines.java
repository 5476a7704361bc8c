package io.quorlite.node.internal.host.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The decoder of the users' text files. The text has the encoding that its byte order mark says, or else the one that
 * the user has named. Invalid bytes are an error, and no character is ever replaced. Each line is returned as soon as
 * it has arrived, so a file and a pipe give the same text. Not thread-safe.
 */
public final class TextLines implements Closeable {
    private static final int LINE_CHARS_MAX = 32 << 20;

    /**
     * The first bytes of a text. No statement with its line break is shorter, so reading them does not stall a pipe.
     */
    private static final int HEAD_BYTES = 3;

    private static final Map<String, Charset> BYTE_ORDER_MARKS =
            Map.of("\357\273\277", UTF_8, "\377\376", UTF_16LE, "\376\377", UTF_16BE);

    /** The decoder's mark for invalid bytes, which lets the error name the line. No valid text has a lone surrogate. */
    private static final char INVALID = '\uDC00';

    /** The first characters of files that users mistake for text, each with the error message. */
    private static final Map<String, CharSequence> NOT_TEXT = Map.of(
            "SQLite format 3\0",
            Advice.of("is an SQLite database, not text; load it with: ", Step.of("sql import", "FILE DATABASE")),
            "PK\3\4",
            "is a ZIP archive or an Excel workbook, not text; unpack it, or save it as CSV",
            "\37" + INVALID,
            "is compressed with gzip; unpack it first");

    private final PushbackInputStream in;
    private final String source;
    private final String remedy;
    private final char[] buffer = new char[8_192];
    private Charset charset;
    private @Nullable Reader reader;
    private Runnable beforeWaiting = () -> {};
    private int position;
    private int limit;
    private int line;

    /**
     * Creates a decoder, without reading.
     *
     * @param source the name of the input in error messages
     * @param charset the encoding of a text without a byte order mark
     * @param remedy the advice for a text that has another encoding
     */
    public TextLines(InputStream in, String source, Charset charset, String remedy) {
        this.in = new PushbackInputStream(in, HEAD_BYTES);
        this.source = source;
        this.charset = charset;
        this.remedy = remedy;
    }

    /** Returns the text's encoding, which is known after the first line. */
    public Charset charset() {
        return charset;
    }

    /**
     * Returns the next line with its line break (LF, CRLF or CR), or null at the end.
     *
     * @throws AgentException if the line is too long, or is not valid in the text's encoding
     */
    public @Nullable String next() throws IOException {
        line++;
        StringBuilder text = new StringBuilder(0);
        while (peek() >= 0) {
            int from = position;
            char last;
            do {
                last = buffer[position++];
            } while (position < limit && last != '\n' && last != '\r');
            if (last == '\n' && text.isEmpty()) {
                return checked(new String(buffer, from, position - from));
            }
            text.append(buffer, from, position - from);
            if (text.length() > LINE_CHARS_MAX) {
                throw error("is longer than " + LINE_CHARS_MAX + " characters", "Split the line.");
            }
            if (last == '\n' || (last == '\r' && peek() != '\n')) {
                break;
            }
        }
        return text.isEmpty() ? null : checked(text.toString());
    }

    /** Sets an action that runs whenever {@link #next} may have to wait for the writer of a pipe. */
    public void beforeWaiting(Runnable action) {
        beforeWaiting = action;
    }

    private int peek() throws IOException {
        if (reader == null) {
            reader = open();
        }
        if (position == limit && limit >= 0) {
            if (!reader.ready()) {
                beforeWaiting.run();
            }
            limit = reader.read(buffer);
            position = 0;
        }
        return limit < 0 ? -1 : buffer[position];
    }

    private Reader open() throws IOException {
        byte[] head = in.readNBytes(HEAD_BYTES);
        int skipped = 0;
        for (Map.Entry<String, Charset> mark : BYTE_ORDER_MARKS.entrySet()) {
            if (new String(head, ISO_8859_1).startsWith(mark.getKey())) {
                charset = mark.getValue();
                skipped = mark.getKey().length();
            }
        }
        in.unread(head, skipped, head.length - skipped);
        return new InputStreamReader(
                in,
                charset.newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .onUnmappableCharacter(CodingErrorAction.REPLACE)
                        .replaceWith(String.valueOf(INVALID)));
    }

    private String checked(String text) {
        if (line == 1) {
            NOT_TEXT.forEach((start, problem) -> {
                if (text.startsWith(start)) {
                    throw new AgentException(ErrorKind.USAGE, "ENCODING", Advice.of(source + " ", problem), "");
                }
            });
        }
        if (line <= 2 && (text.startsWith("\0") || text.startsWith("\0", 1))) {
            throw error("has zero bytes, like UTF-16 without a byte order mark or UTF-32", remedy);
        }
        if (text.indexOf(INVALID) >= 0 && text.codePoints().anyMatch(c -> c == INVALID)) {
            throw error("is not valid " + charset, remedy);
        }
        return text;
    }

    private AgentException error(String problem, String advice) {
        return new AgentException(
                ErrorKind.USAGE, "ENCODING", "Line " + line + " of " + source + " " + problem + ".", advice);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
