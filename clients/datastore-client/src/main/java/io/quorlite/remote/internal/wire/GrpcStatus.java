package io.quorlite.remote.internal.wire;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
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

    /** Returns the status in a response's last headers. A proxy may send only an HTTP status. */
    static GrpcStatus of(Map<String, String> headers) {
        String number = headers.get("grpc-status");
        if (number != null) {
            boolean known = number.matches("[0-9]{1,2}") && Integer.parseInt(number) < Code.values().length;
            return new GrpcStatus(
                    known ? Code.values()[Integer.parseInt(number)] : Code.UNKNOWN,
                    percentDecoded(headers.getOrDefault("grpc-message", "")));
        }
        String http = headers.getOrDefault(Hpack.STATUS, "200");
        Code code = switch (http) {
            case "400" -> Code.INTERNAL;
            case "401" -> Code.UNAUTHENTICATED;
            case "403" -> Code.PERMISSION_DENIED;
            case "404" -> Code.UNIMPLEMENTED;
            case "429", "502", "503", "504" -> Code.UNAVAILABLE;
            default -> Code.UNKNOWN;
        };
        return new GrpcStatus(code, "the response has the HTTP status " + http + " and no gRPC status");
    }

    private static String percentDecoded(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int at = 0;
        while (at < text.length()) {
            boolean escape = text.charAt(at) == '%'
                    && at + 2 < text.length()
                    && HexFormat.isHexDigit(text.charAt(at + 1))
                    && HexFormat.isHexDigit(text.charAt(at + 2));
            bytes.write(escape ? HexFormat.fromHexDigits(text, at + 1, at + 3) : text.charAt(at));
            at += escape ? 3 : 1;
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /** Returns the first line of the description, or the code's name if there is no description. */
    public String text() {
        return description.lines().findFirst().orElse(code.name().toLowerCase(Locale.ROOT));
    }
}
