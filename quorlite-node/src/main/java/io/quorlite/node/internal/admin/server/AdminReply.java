package io.quorlite.node.internal.admin.server;

import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.http.ErrorReply;
import io.quorlite.node.internal.support.http.Json;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * A response of the admin API.
 *
 * @param bytes binary content to send instead of {@code body}, or null
 * @param file a file to send instead of {@code body}, or null; it is closed after the transfer completes or fails
 */
public record AdminReply(
        int status,
        String contentType,
        String body,
        @Nullable Bytes bytes,
        @Nullable FileChannel file) {
    private static final String BYTES = "application/octet-stream";
    private static final String JSON = "application/json";

    public AdminReply(int status, String contentType, String body) {
        this(status, contentType, body, null, null);
    }

    public static AdminReply file(FileChannel file) {
        return new AdminReply(200, BYTES, "", null, file);
    }

    public static AdminReply bytes(Bytes bytes) {
        return new AdminReply(200, BYTES, "", bytes, null);
    }

    public static AdminReply json(int status, String json) {
        return new AdminReply(status, JSON, json);
    }

    public static AdminReply of(Object value) {
        return value instanceof AdminReply reply ? reply : json(200, Json.write(value));
    }

    static AdminReply error(ErrorReply error) {
        return json(error.status(), Json.write(error));
    }
}
