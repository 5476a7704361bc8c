package io.quorlite.jdbc.session.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * The driver's framing, which the driver and the server share. Each side begins with {@link #PREFACE}. A frame then has
 * a type of one byte, the length of its payload in four bytes, and the payload. A connection carries one call at a
 * time.
 */
public final class Frames {
    /** A server that speaks only HTTP rejects these bytes at once, as a malformed request. */
    public static final String PREFACE = "QUORLITE-SQL/1\r\n\r\n";

    public static final int HEADER_BYTES = 5;

    /** The limit of a client's payload. It is so small that the server need not count an incomplete frame's memory. */
    public static final int CLIENT_BYTES_MAX = 32 << 10;

    /** Starts or accepts a call. The payload has a line {@code name value} for each header, in UTF-8. */
    public static final byte HEADERS = 1;

    public static final byte MESSAGE = 2;

    /** Ends one side of a call. The server's payload is a gRPC status code in one byte, and a description in UTF-8. */
    public static final byte END = 3;

    /** A client's keepalive, which the server returns. It has no payload. */
    public static final byte PING = 4;

    /** The client's header that names the call's gRPC method. */
    public static final String METHOD = "method";

    public static final String LOGIN = "etcdserverpb.Auth/Authenticate";

    private Frames() {}

    /** Writes the header of a frame, and returns {@code target}. */
    public static ByteBuffer header(ByteBuffer target, byte type, int length) {
        return target.put(type).putInt(length);
    }

    public static byte[] frame(byte type, byte[] payload) {
        return header(ByteBuffer.allocate(HEADER_BYTES + payload.length), type, payload.length)
                .put(payload)
                .array();
    }

    public static byte[] headers(Map<String, String> headers) {
        StringBuilder text = new StringBuilder();
        headers.forEach(
                (name, value) -> text.append(name).append(' ').append(value).append('\n'));
        return frame(HEADERS, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    public static Map<String, String> parseHeaders(byte[] payload) {
        Map<String, String> headers = new HashMap<>();
        new String(payload, StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(pair -> headers.put(pair[0], pair.length > 1 ? pair[1] : ""));
        return headers;
    }
}
