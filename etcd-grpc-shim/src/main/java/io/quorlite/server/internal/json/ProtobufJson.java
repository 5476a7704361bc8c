package io.quorlite.server.internal.json;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Converts one encoded protobuf message to JSON in a single streaming pass. Fields have their proto names, default
 * values are omitted, and 64-bit integers and bytes are strings. protobuf's own JSON printer is not used because it
 * builds message objects and then one long string: a 10 MB range response would take 250 ms and several times its size
 * in memory.
 *
 * <p>The elements of a repeated field must be contiguous in the input, as encoders write them.
 */
final class ProtobufJson {
    private static final int BUFFER_CHARS = 1 << 10;

    private final CodedInputStream message;
    private final JsonWriter json;

    private ProtobufJson(InputStream message, Writer target) {
        this.message = CodedInputStream.newInstance(message);
        this.json = new JsonWriter(target);
    }

    /** Writes {@code message} as JSON, between the strings {@code before} and {@code after}. */
    static void write(Descriptor type, InputStream message, String before, String after, OutputStream target)
            throws IOException {
        Writer text = new BufferedWriter(new OutputStreamWriter(target, StandardCharsets.UTF_8), BUFFER_CHARS);
        text.write(before);
        new ProtobufJson(message, text).fields(type);
        text.write(after);
        text.flush();
    }

    private void fields(Descriptor type) throws IOException {
        json.beginObject();
        FieldDescriptor last = null;
        for (int tag = message.readTag(); tag != 0; tag = message.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                message.skipField(tag); // a field from a newer version
                continue;
            }
            if (field != last) {
                endList(last);
                json.name(field.getName());
                if (field.isRepeated()) {
                    json.beginArray();
                }
            }
            values(field, tag);
            last = field;
        }
        endList(last);
        json.endObject();
    }

    private void endList(@Nullable FieldDescriptor last) throws IOException {
        if (last != null && last.isRepeated()) {
            json.endArray();
        }
    }

    private void values(FieldDescriptor field, int tag) throws IOException {
        if (!field.isPackable() || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            value(field);
            return;
        }
        int outer = message.pushLimit(message.readRawVarint32());
        while (!message.isAtEnd()) {
            value(field);
        }
        message.popLimit(outer);
    }

    private void value(FieldDescriptor field) throws IOException {
        switch (field.getType()) {
            case MESSAGE -> {
                int outer = message.pushLimit(message.readRawVarint32());
                fields(field.getMessageType());
                message.popLimit(outer);
            }
            // Base64 needs no escaping, so it skips the writer's scan.
            case BYTES -> json.jsonValue('"' + Base64.getEncoder().encodeToString(message.readByteArray()) + '"');
            case STRING -> json.value(message.readString());
            case BOOL -> json.value(message.readBool());
            case ENUM -> enumValue(field, message.readEnum());
            case INT32, UINT32, SINT32, FIXED32, SFIXED32 -> json.jsonValue(number32(field));
            case INT64, UINT64, SINT64, FIXED64, SFIXED64 -> json.value(number64(field));
            case FLOAT, DOUBLE, GROUP ->
                throw new IllegalArgumentException(
                        "cannot convert the field " + field.getFullName() + " to JSON: unsupported type");
        }
    }

    private String number32(FieldDescriptor field) throws IOException {
        return switch (field.getType()) {
            case UINT32, FIXED32 ->
                Integer.toUnsignedString(
                        field.getType() == FieldDescriptor.Type.UINT32 ? message.readUInt32() : message.readFixed32());
            case SINT32 -> Integer.toString(message.readSInt32());
            case SFIXED32 -> Integer.toString(message.readSFixed32());
            default -> Integer.toString(message.readInt32());
        };
    }

    private String number64(FieldDescriptor field) throws IOException {
        return switch (field.getType()) {
            case UINT64 -> Long.toUnsignedString(message.readUInt64());
            case FIXED64 -> Long.toUnsignedString(message.readFixed64());
            case SINT64 -> Long.toString(message.readSInt64());
            case SFIXED64 -> Long.toString(message.readSFixed64());
            default -> Long.toString(message.readInt64());
        };
    }

    private void enumValue(FieldDescriptor field, int number) throws IOException {
        EnumValueDescriptor known = field.getEnumType().findValueByNumber(number);
        if (known == null) {
            json.value(number);
        } else {
            json.value(known.getName());
        }
    }
}
