package io.quorlite.server.internal.json;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
final class JsonWriter {
    private static final int BUFFER_BYTES = 8 << 10;
    /**
     * The number of bytes that are Base64-encoded at once. A multiple of three, so that padding appears only at the
     * end.
     */
    private static final int STEP_BYTES = 3 << 10;

    private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    private final CodedInputStream message;
    private final OutputStream target;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int length;

    private JsonWriter(InputStream message, OutputStream target) {
        this.message = CodedInputStream.newInstance(message);
        this.target = target;
    }

    /** Writes {@code message} as JSON, between the ASCII strings {@code before} and {@code after}. */
    static void write(Descriptor type, InputStream message, String before, String after, OutputStream target)
            throws IOException {
        JsonWriter writer = new JsonWriter(message, target);
        writer.ascii(before);
        writer.fields(type);
        writer.ascii(after);
        target.write(writer.buffer, 0, writer.length);
    }

    private void fields(Descriptor type) throws IOException {
        put('{');
        FieldDescriptor last = null;
        for (int tag = message.readTag(); tag != 0; tag = message.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                message.skipField(tag); // a field from a newer version
            } else {
                begin(field, last);
                values(field, tag);
                last = field;
            }
        }
        endList(last);
        put('}');
    }

    private void begin(FieldDescriptor field, @Nullable FieldDescriptor last) throws IOException {
        if (last != null) {
            if (field == last) {
                put(',');
                return;
            }
            endList(last);
            put(',');
        }
        put('"');
        ascii(field.getName());
        ascii(field.isRepeated() ? "\":[" : "\":");
    }

    private void endList(@Nullable FieldDescriptor last) throws IOException {
        if (last != null && last.isRepeated()) {
            put(']');
        }
    }

    private void values(FieldDescriptor field, int tag) throws IOException {
        if (!field.isPackable() || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            value(field);
            return;
        }
        int outer = message.pushLimit(message.readRawVarint32());
        for (boolean first = true; !message.isAtEnd(); first = false) {
            if (!first) {
                put(',');
            }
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
            case BYTES -> base64(message.readRawVarint32());
            case STRING -> text(message.readByteArray());
            case BOOL -> ascii(message.readBool() ? "true" : "false");
            case ENUM -> enumValue(field, message.readEnum());
            case INT32, UINT32, SINT32, FIXED32, SFIXED32 -> ascii(number32(field));
            case INT64, UINT64, SINT64, FIXED64, SFIXED64 -> {
                put('"');
                ascii(number64(field));
                put('"');
            }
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
            ascii(Integer.toString(number));
            return;
        }
        put('"');
        ascii(known.getName());
        put('"');
    }

    private void base64(int bytes) throws IOException {
        put('"');
        for (int rest = bytes; rest > 0; rest -= STEP_BYTES) {
            bytes(Base64.getEncoder().encode(message.readRawBytes(Math.min(rest, STEP_BYTES))));
        }
        put('"');
    }

    /** Writes UTF-8 bytes as a JSON string, escaping only what JSON requires. */
    private void text(byte[] utf8) throws IOException {
        put('"');
        for (byte b : utf8) {
            switch (b) {
                case '"', '\\' -> {
                    put('\\');
                    put(b);
                }
                case '\n' -> ascii("\\n");
                case '\r' -> ascii("\\r");
                case '\t' -> ascii("\\t");
                default -> character(b);
            }
        }
        put('"');
    }

    private void character(byte b) throws IOException {
        if (b >= 0 && b < ' ') {
            ascii("\\u00");
            put(HEX[b >> 4]);
            put(HEX[b & 0xf]);
        } else {
            put(b);
        }
    }

    private void ascii(String text) throws IOException {
        for (int i = 0; i < text.length(); i++) {
            put(text.charAt(i));
        }
    }

    private void bytes(byte[] more) throws IOException {
        if (more.length > buffer.length - length) {
            flush();
        }
        System.arraycopy(more, 0, buffer, length, more.length);
        length += more.length;
    }

    private void put(int octet) throws IOException {
        if (length == buffer.length) {
            flush();
        }
        buffer[length++] = (byte) octet;
    }

    private void flush() throws IOException {
        target.write(buffer, 0, length);
        length = 0;
    }
}
