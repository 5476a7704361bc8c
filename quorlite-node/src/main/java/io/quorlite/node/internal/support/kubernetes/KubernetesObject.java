package io.quorlite.node.internal.support.kubernetes;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a stored Kubernetes object, which is JSON (a custom resource), protobuf with the prefix {@code k8s\0}, or
 * encrypted. Of a protobuf object only the type and metadata are decoded, with the API's field names, because the rest
 * would need the schema of every type and version. Does no I/O.
 */
public final class KubernetesObject {
    private static final byte[] JSON = {'{'};
    private static final byte[] PROTOBUF = {'k', '8', 's', 0};
    private static final byte[] ENCRYPTED = "k8s:enc:".getBytes(StandardCharsets.US_ASCII);
    private static final int PROVIDER_MAX = 64;
    /**
     * The syntax of a Kubernetes API version or kind. Text that does not match is not displayed, because it is
     * untrusted client data that may be huge or contain terminal escape sequences.
     */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9./_-]{0,400}");

    private KubernetesObject() {}

    /** Returns the object as JSON, or null if the value is neither JSON nor Kubernetes protobuf. */
    public static @Nullable String json(byte[] value) {
        if (startsWith(value, value.length, JSON)) {
            String text = new String(value, StandardCharsets.UTF_8);
            return isJson(text) ? text : null;
        }
        try {
            return startsWith(value, value.length, PROTOBUF)
                    ? envelope(value, value.length, true).toString()
                    : null;
        } catch (IOException e) {
            return null;
        }
    }

    /**
     * Returns the API version and kind for display, such as {@code apps/v1 Deployment}, or the provider that encrypted
     * the object. Returns an empty string for any other value. Reads the value only up to its type.
     *
     * @param value an array whose first {@code length} bytes are the value
     */
    public static String type(byte[] value, int length) {
        if (startsWith(value, length, ENCRYPTED)) {
            return ("encrypted by " + provider(value, length)).strip();
        }
        try {
            if (startsWith(value, length, JSON)) {
                return typeText(jsonType(value, length));
            }
            return startsWith(value, length, PROTOBUF) ? typeText(envelope(value, length, false)) : "";
        } catch (IOException | IllegalStateException notAnObject) {
            return "";
        }
    }

    private static boolean startsWith(byte[] value, int length, byte[] prefix) {
        return length >= prefix.length && Arrays.equals(value, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** Returns the encryption provider, such as {@code aescbc} in {@code k8s:enc:aescbc:v1:key1:…}. */
    private static String provider(byte[] value, int length) {
        int end = ENCRYPTED.length;
        while (end < length && end < ENCRYPTED.length + PROVIDER_MAX && Character.isLetterOrDigit(value[end])) {
            end++;
        }
        return new String(value, ENCRYPTED.length, end - ENCRYPTED.length, StandardCharsets.US_ASCII);
    }

    private static String typeText(JsonObject type) {
        List<String> names = Stream.of("apiVersion", "kind")
                .filter(type::has)
                .map(name -> type.get(name).getAsString())
                .toList();
        return names.stream().allMatch(NAME.asMatchPredicate())
                ? String.join(" ", names).strip()
                : "";
    }

    private static JsonObject jsonType(byte[] value, int length) throws IOException {
        JsonObject type = new JsonObject();
        try (JsonReader json = new JsonReader(
                new InputStreamReader(new ByteArrayInputStream(value, 0, length), StandardCharsets.UTF_8))) {
            json.beginObject();
            while (json.hasNext() && type.size() < 2) {
                String name = json.nextName();
                if (json.peek() == JsonToken.STRING && (name.equals("apiVersion") || name.equals("kind"))) {
                    addText(type, name, json.nextString());
                } else {
                    json.skipValue();
                }
            }
        }
        return type;
    }

    /**
     * Returns whether the text is valid JSON. Malformed JSON must not reach SQLite's JSON functions, because one bad
     * value would abort the whole query.
     */
    private static boolean isJson(String text) {
        try (JsonReader json = new JsonReader(new StringReader(text))) {
            json.setStrictness(Strictness.STRICT);
            while (true) {
                switch (json.peek()) {
                    case BEGIN_OBJECT -> json.beginObject();
                    case END_OBJECT -> json.endObject();
                    case BEGIN_ARRAY -> json.beginArray();
                    case END_ARRAY -> json.endArray();
                    case NAME -> {
                        var unused = json.nextName();
                    }
                    case STRING, NUMBER -> {
                        var unused = json.nextString();
                    }
                    case BOOLEAN -> {
                        var unused = json.nextBoolean();
                    }
                    case NULL -> json.nextNull();
                    case END_DOCUMENT -> {
                        return true;
                    }
                }
            }
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Decodes Kubernetes' protobuf envelope {@code runtime.Unknown}, and returns the {@code apiVersion} and
     * {@code kind} of the object in it, and its {@code metadata} if requested.
     */
    private static JsonObject envelope(byte[] value, int length, boolean withMetadata) throws IOException {
        CodedInputStream unknown = CodedInputStream.newInstance(value, PROTOBUF.length, length - PROTOBUF.length);
        JsonObject object = new JsonObject();
        while ((withMetadata || object.isEmpty()) && unknown.readTag() != 0) {
            if (field(unknown) == 1) {
                CodedInputStream type = nested(unknown);
                while (type.readTag() != 0) {
                    object.addProperty(field(type) == 1 ? "apiVersion" : "kind", text(type));
                }
            } else if (field(unknown) == 2) {
                CodedInputStream raw = nested(unknown);
                if (raw.readTag() != 0 && field(raw) == 1) {
                    object.add("metadata", metadata(nested(raw)));
                }
            } else {
                skip(unknown);
            }
        }
        return object;
    }

    /**
     * Decodes Kubernetes' {@code meta.v1.ObjectMeta} protobuf message, which is the first field of every stored object,
     * into JSON.
     */
    private static JsonObject metadata(CodedInputStream meta) throws IOException {
        JsonObject metadata = new JsonObject();
        while (meta.readTag() != 0) {
            switch (field(meta)) {
                case 1 -> metadata.addProperty("name", text(meta));
                case 2 -> addText(metadata, "generateName", text(meta));
                case 3 -> addText(metadata, "namespace", text(meta));
                case 5 -> addText(metadata, "uid", text(meta));
                case 7 -> metadata.addProperty("generation", integer(meta));
                case 8 -> metadata.addProperty("creationTimestamp", time(nested(meta)));
                case 9 -> metadata.addProperty("deletionTimestamp", time(nested(meta)));
                case 11 -> addEntry(metadata, "labels", nested(meta));
                case 12 -> addEntry(metadata, "annotations", nested(meta));
                case 13 -> array(metadata, "ownerReferences").add(owner(nested(meta)));
                case 14 -> array(metadata, "finalizers").add(text(meta));
                case 17 -> array(metadata, "managedFields").add(change(nested(meta)));
                default -> skip(meta);
            }
        }
        return metadata;
    }

    /** Adds a string unless it is empty. Kubernetes encodes unset fields as empty strings. */
    private static void addText(JsonObject object, String name, String text) {
        if (!text.isEmpty()) {
            object.addProperty(name, text);
        }
    }

    private static String time(CodedInputStream time) throws IOException {
        long seconds = 0;
        while (time.readTag() != 0) {
            if (field(time) == 1) {
                seconds = integer(time);
            } else {
                skip(time);
            }
        }
        return Instant.ofEpochSecond(Math.floorMod(seconds, 1L << 38)).toString();
    }

    private static void addEntry(JsonObject metadata, String map, CodedInputStream entry) throws IOException {
        String key = "";
        String value = "";
        while (entry.readTag() != 0) {
            if (field(entry) == 1) {
                key = text(entry);
            } else {
                value = text(entry);
            }
        }
        if (!metadata.has(map)) {
            metadata.add(map, new JsonObject());
        }
        metadata.getAsJsonObject(map).addProperty(key, value);
    }

    private static JsonArray array(JsonObject metadata, String name) {
        if (!metadata.has(name)) {
            metadata.add(name, new JsonArray());
        }
        return metadata.getAsJsonArray(name);
    }

    /**
     * Decodes one entry of a Kubernetes object's {@code metadata.managedFields} into JSON, omitting its list of fields
     * ({@code fieldsV1}).
     */
    private static JsonObject change(CodedInputStream entry) throws IOException {
        JsonObject change = new JsonObject();
        while (entry.readTag() != 0) {
            switch (field(entry)) {
                case 1 -> change.addProperty("manager", text(entry));
                case 2 -> change.addProperty("operation", text(entry));
                case 4 -> change.addProperty("time", time(nested(entry)));
                case 8 -> addText(change, "subresource", text(entry));
                default -> skip(entry);
            }
        }
        return change;
    }

    private static JsonObject owner(CodedInputStream reference) throws IOException {
        JsonObject owner = new JsonObject();
        while (reference.readTag() != 0) {
            switch (field(reference)) {
                case 1 -> owner.addProperty("kind", text(reference));
                case 3 -> owner.addProperty("name", text(reference));
                case 4 -> owner.addProperty("uid", text(reference));
                case 5 -> owner.addProperty("apiVersion", text(reference));
                case 6 -> owner.addProperty("controller", integer(reference) != 0);
                default -> skip(reference);
            }
        }
        return owner;
    }

    private static int field(CodedInputStream message) {
        return WireFormat.getTagFieldNumber(message.getLastTag());
    }

    private static void skip(CodedInputStream message) throws IOException {
        var unused = message.skipField(message.getLastTag());
    }

    private static long integer(CodedInputStream message) throws IOException {
        return require(message, WireFormat.WIRETYPE_VARINT).readInt64();
    }

    private static String text(CodedInputStream message) throws IOException {
        return require(message, WireFormat.WIRETYPE_LENGTH_DELIMITED).readStringRequireUtf8();
    }

    private static CodedInputStream nested(CodedInputStream message) throws IOException {
        return require(message, WireFormat.WIRETYPE_LENGTH_DELIMITED)
                .readBytes()
                .newCodedInput();
    }

    private static CodedInputStream require(CodedInputStream message, int wireType) throws IOException {
        if (WireFormat.getTagWireType(message.getLastTag()) != wireType) {
            throw new InvalidProtocolBufferException("field " + field(message) + " has an unexpected wire type");
        }
        return message;
    }
}
