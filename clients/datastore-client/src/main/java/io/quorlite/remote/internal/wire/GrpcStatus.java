package io.quorlite.remote.internal.wire;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The status with which a gRPC call ended.
 *
 * @param description the server's message, or a description of the I/O error; may be empty
 * @param cause the I/O error that ended the call; null if the server or the caller ended it
 */
public record GrpcStatus(
        Code code, String description, @Nullable IOException cause) {
    /** gRPC's status codes, in the order of their numbers. */
    public enum Code {
        OK,
        CANCELLED,
        UNKNOWN,
        INVALID_ARGUMENT,
        DEADLINE_EXCEEDED,
        NOT_FOUND,
        ALREADY_EXISTS,
        PERMISSION_DENIED,
        RESOURCE_EXHAUSTED,
        FAILED_PRECONDITION,
        ABORTED,
        OUT_OF_RANGE,
        UNIMPLEMENTED,
        INTERNAL,
        UNAVAILABLE,
        DATA_LOSS,
        UNAUTHENTICATED
    }

    public GrpcStatus(Code code, String description) {
        this(code, description, null);
    }

    /** Returns the status of a call whose connection failed. */
    public static GrpcStatus of(IOException failure) {
        Throwable root = failure;
        while (root.getCause() != null && root.getCause().getMessage() != null) {
            root = root.getCause();
        }
        String message = root.getMessage();
        return new GrpcStatus(Code.UNAVAILABLE, message == null ? root.toString() : message, failure);
    }

    /** Returns the status in the frame with which a server ends a call. */
    static GrpcStatus of(byte[] payload) {
        return new GrpcStatus(
                payload[0] < Code.values().length ? Code.values()[payload[0]] : Code.UNKNOWN,
                new String(payload, 1, payload.length - 1, StandardCharsets.UTF_8));
    }

    /** Returns the first line of the description, or the code's name if there is no description. */
    public String text() {
        return description.lines().findFirst().orElse(code.name().toLowerCase(Locale.ROOT));
    }
}
