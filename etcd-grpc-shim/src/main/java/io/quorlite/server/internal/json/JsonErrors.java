package io.quorlite.server.internal.json;

import com.google.gson.JsonObject;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.quorlite.server.internal.http.HttpReply;
import java.util.Objects;

/** Formats errors as grpc-gateway does. Includes the fields of both older and newer gateway versions. */
final class JsonErrors {
    /** The nonstandard HTTP status for a request that the client cancelled before the response. */
    private static final int CLIENT_CLOSED = 499;

    private JsonErrors() {}

    /**
     * Returns the HTTP response with the JSON body for a gRPC error.
     *
     * @param inStream whether the gRPC method streams its responses; the error is then formatted as a line of the
     *     newline-delimited JSON stream
     */
    static HttpReply of(Status status, boolean inStream) {
        int code = status.getCode().value();
        int http = http(status.getCode());
        String message = Objects.requireNonNullElse(status.getDescription(), "");
        JsonObject body = new JsonObject();
        if (inStream) {
            JsonObject error = new JsonObject();
            error.addProperty("grpc_code", code);
            error.addProperty("http_code", http);
            error.addProperty("message", message);
            error.addProperty("http_status", HttpResponseStatus.valueOf(http).reasonPhrase());
            error.addProperty("code", code);
            body.add("error", error);
        } else {
            body.addProperty("error", message);
            body.addProperty("code", code);
            body.addProperty("message", message);
        }
        return new HttpReply(http, "application/json", inStream ? body + "\n" : body.toString(), false, "");
    }

    private static int http(Status.Code code) {
        return switch (code) {
            case OK -> 200;
            case CANCELLED -> CLIENT_CLOSED;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED -> 429;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
        };
    }
}
