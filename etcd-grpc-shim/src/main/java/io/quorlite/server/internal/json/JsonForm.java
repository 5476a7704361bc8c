package io.quorlite.server.internal.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonStreamParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.quorlite.server.internal.http.HttpEncoding;
import io.quorlite.server.internal.http.HttpReply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The JSON encoding of one gRPC method's messages. Requests may use the proto or the lowerCamelCase name of a field.
 * Unknown fields are ignored.
 */
public final class JsonForm implements HttpEncoding {
    /** An upper estimate of the heap that parsing one JSON value takes, excluding its text. */
    private static final int VALUE_BYTES = 256;

    /** The limit on the requests in one body. The event loop converts them at once, and the call keeps them. */
    private static final int REQUESTS_MAX = 10_000;

    /** The limit on the JSON values in one body, because the event loop serves no other client while it parses. */
    private static final int VALUES_MAX = 100_000;

    private final MethodDescriptor<?, ?> method;
    private final ProtoMethodDescriptorSupplier schema;

    /**
     * Creates the JSON encoding for a gRPC method.
     *
     * @param method a method that was generated from a proto file, and so has a protobuf schema
     */
    public JsonForm(MethodDescriptor<?, ?> method) {
        if (!(method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier known)) {
            throw new IllegalArgumentException(method.getFullMethodName() + " has no schema");
        }
        this.method = method;
        this.schema = known;
    }

    /**
     * Returns the gRPC method's protobuf descriptor. It is resolved lazily, because loading the descriptors of all
     * services would add 100 ms to startup.
     */
    private Descriptors.MethodDescriptor schema() {
        return schema.getMethodDescriptor();
    }

    /**
     * Converts a JSON request body to protobuf-encoded messages: one for a unary method, or one for each consecutive
     * JSON value for a client-streaming method. A blank body yields one empty message.
     */
    @Override
    public List<byte[]> parseRequests(InputStream body, LongConsumer memory) {
        Descriptor type = schema().getInputType();
        boolean many = !method.getType().clientSendsOneMessage();
        try {
            body.mark(Integer.MAX_VALUE);
            if (isBlank(text(body))) {
                return List.of(new byte[0]);
            }
            body.reset();
            memory.accept(estimateParseBytes(text(body), many));
            body.reset();
            if (many) {
                return messages(type, text(body));
            }
            try {
                return List.of(message(type, text(body)));
            } catch (InvalidProtocolBufferException rejected) {
                // Line breaks are rare, so only a rejected request takes the slower path that removes them.
                body.reset();
                return List.of(message(type, JsonParser.parseReader(text(body))));
            }
        } catch (IOException | JsonParseException e) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("the request body is not a valid JSON " + type.getName() + ": " + reason(e))
                    .asRuntimeException();
        }
    }

    private static Reader text(InputStream body) {
        return new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
    }

    /** Returns whether {@code text} is blank, leaving the reader at the first non-whitespace character. */
    private static boolean isBlank(Reader text) throws IOException {
        int next;
        do {
            text.mark(1);
            next = text.read();
        } while (next == ' ' || next == '\n' || next == '\r' || next == '\t');
        text.reset();
        return next < 0;
    }

    private static String reason(Exception malformed) {
        String text = String.valueOf(
                malformed.getCause() instanceof IOException cut ? cut.getMessage() : malformed.getMessage());
        return text.contains("base64") ? "keys, values and other byte fields must be encoded in base64" : text;
    }

    /**
     * Estimates the heap needed to parse a JSON request body, by counting its values. A body of many small values can
     * need a hundred times its own size. Rejects a body at its first value above {@link #VALUES_MAX}.
     */
    private static long estimateParseBytes(Reader text, boolean many) throws IOException {
        JsonReader json = new JsonReader(text);
        json.setStrictness(Strictness.LENIENT); // as lenient as protobuf's JSON parser, which reads the body next
        long values = 0;
        int depth = 0;
        do {
            switch (json.peek()) {
                case NAME -> {
                    var unused = json.nextName();
                }
                case END_OBJECT -> {
                    json.endObject();
                    depth--;
                }
                case END_ARRAY -> {
                    json.endArray();
                    depth--;
                }
                case BEGIN_OBJECT -> {
                    json.beginObject();
                    depth++;
                    values++;
                }
                case BEGIN_ARRAY -> {
                    json.beginArray();
                    depth++;
                    values++;
                }
                default -> {
                    json.skipValue();
                    values++;
                }
            }
            if (values > VALUES_MAX) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("the body has more than the limit of " + VALUES_MAX
                                + " JSON values; split the request, or use gRPC")
                        .asRuntimeException();
            }
        } while (depth > 0 || (many && json.peek() != JsonToken.END_DOCUMENT));
        return values * VALUE_BYTES;
    }

    private static List<byte[]> messages(Descriptor type, Reader text) throws IOException {
        List<byte[]> messages = new ArrayList<>(1);
        JsonStreamParser values = new JsonStreamParser(text);
        while (values.hasNext()) {
            if (messages.size() == REQUESTS_MAX) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("the body has more than the limit of " + REQUESTS_MAX
                                + " requests; send them in several bodies")
                        .asRuntimeException();
            }
            messages.add(message(type, values.next()));
        }
        return messages;
    }

    private static byte[] message(Descriptor type, JsonElement json) throws IOException {
        Base64LineBreaks.remove(type, json);
        return message(type, new StringReader(json.toString()));
    }

    private static byte[] message(Descriptor type, Reader text) throws IOException {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        JsonFormat.parser().ignoringUnknownFields().merge(text, message);
        return message.build().toByteArray();
    }

    @Override
    public String contentType() {
        return "application/json";
    }

    @Override
    public void writeResponse(InputStream message, OutputStream body) throws IOException {
        boolean one = method.getType().serverSendsOneMessage();
        ProtobufJson.write(schema().getOutputType(), message, one ? "" : "{\"result\":", one ? "" : "}\n", body);
    }

    @Override
    public HttpReply errorReply(Status status) {
        return JsonErrors.of(status, !method.getType().serverSendsOneMessage());
    }
}
