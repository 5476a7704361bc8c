package io.quorlite.node.internal.observe.tracing;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.Set;

/**
 * The trace span of one client call.
 *
 * @param parentId empty for a root span
 * @param code the call's gRPC status code
 */
record Span(String traceId, String spanId, String parentId, String method, long startNanos, long endNanos, int code) {
    private static final int SERVER = 2;
    private static final int ERROR = 2;
    /**
     * The status codes that count as server errors in OpenTelemetry's gRPC conventions: UNKNOWN, DEADLINE_EXCEEDED and
     * so on.
     */
    private static final Set<Integer> ERRORS = Set.of(2, 4, 12, 13, 14, 15);

    /** Returns the span in OTLP/JSON, which encodes 64-bit numbers as strings. */
    JsonObject json() {
        JsonObject span = new JsonObject();
        span.addProperty("traceId", traceId);
        span.addProperty("spanId", spanId);
        if (!parentId.isEmpty()) {
            span.addProperty("parentSpanId", parentId);
        }
        span.addProperty("name", method);
        span.addProperty("kind", SERVER);
        span.addProperty("startTimeUnixNano", String.valueOf(startNanos));
        span.addProperty("endTimeUnixNano", String.valueOf(endNanos));
        int slash = method.lastIndexOf('/');
        JsonArray attributes = new JsonArray();
        attributes.add(attribute("rpc.system", "stringValue", "grpc"));
        attributes.add(attribute("rpc.service", "stringValue", method.substring(0, Math.max(0, slash))));
        attributes.add(attribute("rpc.method", "stringValue", method.substring(slash + 1)));
        attributes.add(attribute("rpc.grpc.status_code", "intValue", String.valueOf(code)));
        span.add("attributes", attributes);
        JsonObject status = new JsonObject();
        if (ERRORS.contains(code)) {
            status.addProperty("code", ERROR);
        }
        span.add("status", status);
        return span;
    }

    static JsonObject attribute(String key, String type, String value) {
        JsonObject typed = new JsonObject();
        typed.addProperty(type, value);
        JsonObject attribute = new JsonObject();
        attribute.addProperty("key", key);
        attribute.add("value", typed);
        return attribute;
    }
}
