package io.quorlite.node.internal.support.http;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP/1 response whose head has been read, and whose body is still in the stream. Chunked encoding is not
 * supported, because the admin API and the peer port never use it. The methods block.
 *
 * @param length the Content-Length, or -1 if there is none; the body then counts as empty
 * @param head the status line and the headers, in lower case
 */
public record IncomingResponse(int status, long length, String head, InputStream body) {
    private static final int HEAD_BYTES_MAX = 16 << 10;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final String START = "HTTP/1.";
    private static final String END = "\r\n\r\n";
    private static final Pattern STATUS = Pattern.compile("http/1\\.\\d (\\d{3})\\b");
    private static final Pattern LENGTH = Pattern.compile("\r\ncontent-length:[ \t]*(\\d{1,18})[ \t]*\r\n");

    /** Signals that the server does not speak HTTP. */
    public static final class NotHttpException extends IOException {
        private static final long serialVersionUID = 1;

        NotHttpException() {
            super("the response is not HTTP");
        }
    }

    /** Reads a response's head, and no byte more. */
    public static IncomingResponse read(InputStream in) throws IOException {
        String head = readHead(in);
        Matcher status = STATUS.matcher(head);
        if (!status.lookingAt()) {
            throw new NotHttpException();
        }
        Matcher length = LENGTH.matcher(head);
        return new IncomingResponse(
                Integer.parseInt(status.group(1)), length.find() ? Long.parseLong(length.group(1)) : -1, head, in);
    }

    private static String readHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf(END, head.length() - END.length()) < 0) {
            int next = in.read();
            if (next < 0 || head.length() == HEAD_BYTES_MAX) {
                throw new EOFException(
                        head.isEmpty()
                                ? "connection closed without a response"
                                : "the response headers are truncated or too long");
            }
            if (head.length() < START.length() && next != START.charAt(head.length())) {
                // fail early: a server that does not speak HTTP may never send the blank line that ends the headers
                throw new NotHttpException();
            }
            head.append((char) next);
        }
        return head.toString().toLowerCase(Locale.ROOT);
    }

    /** Returns whether the response has the header {@code name}, which must be in lower case. */
    public boolean hasHeader(String name) {
        return head.contains("\r\n" + name + ":");
    }

    /** Reads the body as UTF-8, and throws if it is truncated or longer than {@code bytesMax}. */
    public String text(int bytesMax) throws IOException {
        if (length > bytesMax) {
            throw new IOException("the response has " + length + " bytes; the limit is " + bytesMax);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        transferTo(bytes);
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /**
     * Copies the body to {@code out}.
     *
     * @throws EOFException if the body is truncated
     */
    public void transferTo(OutputStream out) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (long left = length; left > 0; ) {
            int read = body.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (read < 0) {
                throw new EOFException("the response body is truncated: " + left + " bytes are missing");
            }
            out.write(buffer, 0, read);
            left -= read;
        }
    }
}
