package io.quorlite.server.internal.hrana;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonPrimitive;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.server.internal.http.HttpExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unsent JSON of a response. All chunks but the first count against the memory limit of SQL clients. Not
 * thread-safe.
 */
final class JsonBuffer implements AutoCloseable {
    private static final int CHUNK_BYTES = 32 << 10;
    private static final int BYTES_MAX = 64 << 20;
    private static final int INITIAL_BYTES = 512;

    /** The bytes of a blob to encode at once; a multiple of three, so that the parts can be concatenated. */
    private static final int BLOB_PART_BYTES = 3 << 10;

    private static final Base64.Encoder BASE64 =
            Base64.getEncoder().withoutPadding(); // libSQL's Go client rejects Base64 padding

    /** Thrown if the buffer cannot grow. */
    static final class FullException extends RuntimeException {
        private static final long serialVersionUID = 1;

        final HranaException reason;

        FullException(HranaException reason) {
            super(reason.getMessage(), null, false, false);
            this.reason = reason;
        }
    }

    private final SessionHost host;
    private final Deque<byte[]> full = new ArrayDeque<>(0);
    private byte[] chunk = new byte[INITIAL_BYTES];
    private int length;

    JsonBuffer(SessionHost host) {
        this.host = host;
    }

    /** Appends text that is already JSON. */
    JsonBuffer raw(String json) {
        byte[] bytes = json.getBytes(UTF_8);
        put(bytes, 0, bytes.length);
        return this;
    }

    JsonBuffer string(@Nullable String text) {
        if (text == null) {
            return raw("null");
        }
        raw("\"");
        // An escape has up to six characters, so a long value is escaped in parts.
        for (int from = 0, to; from < text.length(); from = to) {
            to = Math.min(text.length(), from + CHUNK_BYTES);
            to -= to < text.length() && Character.isLowSurrogate(text.charAt(to)) ? 1 : 0;
            byte[] quoted =
                    new JsonPrimitive(text.substring(from, to)).toString().getBytes(UTF_8);
            put(quoted, 1, quoted.length - 1);
        }
        return raw("\"");
    }

    JsonBuffer columns(List<Column> columns) {
        raw("[");
        for (int i = 0; i < columns.size(); i++) {
            raw(i == 0 ? "{\"name\":" : ",{\"name\":").string(columns.get(i).label());
            raw(",\"decltype\":").string(columns.get(i).declaredType()).raw("}");
        }
        return raw("]");
    }

    JsonBuffer row(@Nullable Object[] values) {
        raw("[");
        for (int i = 0; i < values.length; i++) {
            raw(i == 0 ? "{\"type\":" : ",{\"type\":").value(values[i]).raw("}");
        }
        return raw("]");
    }

    private JsonBuffer value(@Nullable Object value) {
        if (value instanceof Long integer) {
            return raw("\"integer\",\"value\":\"" + integer + "\"");
        }
        if (value instanceof Double real) { // JSON lacks infinity, so write 9e999; SQLite never returns NaN
            return raw("\"float\",\"value\":").raw(real.toString().replace("Infinity", "9e999"));
        }
        if (value instanceof byte[] blob) {
            raw("\"blob\",\"base64\":\"");
            for (int from = 0; from < blob.length; from += BLOB_PART_BYTES) {
                raw(BASE64.encodeToString(
                        Arrays.copyOfRange(blob, from, Math.min(blob.length, from + BLOB_PART_BYTES))));
            }
            return raw("\"");
        }
        return value == null ? raw("\"null\"") : raw("\"text\",\"value\":").string(value.toString());
    }

    JsonBuffer append(JsonBuffer other) {
        other.full.forEach(bytes -> put(bytes, 0, bytes.length));
        put(other.chunk, 0, other.length);
        return this;
    }

    private void put(byte[] bytes, int from, int to) {
        for (int at = from; at < to; ) {
            if (length == chunk.length) {
                grow();
            }
            int count = Math.min(to - at, chunk.length - length);
            System.arraycopy(bytes, at, chunk, length, count);
            length += count;
            at += count;
        }
    }

    private void grow() {
        if (length < CHUNK_BYTES) {
            chunk = Arrays.copyOf(chunk, 2 * length);
            return;
        }
        if (size() >= BYTES_MAX) {
            throw new FullException(HranaException.of(
                    Condition.TOO_LARGE,
                    "the response exceeds the limit of " + BYTES_MAX + " bytes; select fewer rows, or use a cursor"));
        }
        if (host.isFull()) {
            throw new FullException(HranaException.outOfMemory());
        }
        full.add(chunk);
        host.addHeldBytes(CHUNK_BYTES);
        chunk = new byte[CHUNK_BYTES];
        length = 0;
    }

    int size() {
        return full.size() * CHUNK_BYTES + length;
    }

    /**
     * Removes everything that was appended since {@link #size} returned {@code size}. Nothing may have been sent in
     * between.
     */
    void truncate(int size) {
        while (full.size() * CHUNK_BYTES > size) {
            chunk = full.removeLast();
            host.addHeldBytes(-CHUNK_BYTES);
        }
        length = size - full.size() * CHUNK_BYTES;
    }

    boolean hasFullChunks() {
        return !full.isEmpty();
    }

    /** Returns all bytes, without copying them. */
    List<ByteBuffer> parts() {
        return Stream.concat(full.stream().map(ByteBuffer::wrap), Stream.of(rest()))
                .toList();
    }

    /** Sends and removes the full chunks. Blocks while the client does not read. */
    void sendFullChunks(HttpExchange exchange) throws IOException {
        while (!full.isEmpty()) {
            exchange.send(ByteBuffer.wrap(full.getFirst()));
            full.removeFirst();
            host.addHeldBytes(-CHUNK_BYTES);
        }
    }

    /** Returns the bytes after the last full chunk. */
    ByteBuffer rest() {
        return ByteBuffer.wrap(chunk, 0, length);
    }

    @Override
    public void close() {
        truncate(0);
    }
}
