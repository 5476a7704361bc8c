package io.quorlite.agent.kvsql;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import io.quorlite.agent.kvsql.ProtoFields.MalformedException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Converts a stored Kubernetes object to JSON. Custom resources are already JSON. For protobuf objects only the type
 * and metadata are decoded, with the API's field names, because the rest would need the schema of every type and
 * version. Does no I/O.
 */
final class KubernetesObject {
    private static final byte[] PROTOBUF = {'k', '8', 's', 0};

    private KubernetesObject() {}

    /** Returns the object as JSON, or null if the value is neither JSON nor Kubernetes protobuf. */
    static @Nullable String json(byte[] value) {
        if (value.length > 0 && value[0] == '{') {
            String text = new String(value, StandardCharsets.UTF_8);
            return isJson(text) ? text : null;
        }
        if (value.length < PROTOBUF.length || !Arrays.equals(value, 0, PROTOBUF.length, PROTOBUF, 0, PROTOBUF.length)) {
            return null;
        }
        try {
            return envelope(new ProtoFields(value, PROTOBUF.length, value.length - PROTOBUF.length))
                    .toString();
        } catch (MalformedException e) {
            return null;
        }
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
     * Decodes Kubernetes' protobuf envelope {@code runtime.Unknown}, and returns the {@code apiVersion}, {@code kind}
     * and {@code metadata} of the object in it.
     */
    private static JsonObject envelope(ProtoFields unknown) throws MalformedException {
        JsonObject object = new JsonObject();
        while (unknown.next()) {
            if (unknown.number() == 1) {
                ProtoFields type = unknown.asMessage();
                while (type.next()) {
                    object.addProperty(type.number() == 1 ? "apiVersion" : "kind", type.asText());
                }
            } else if (unknown.number() == 2) {
                ProtoFields raw = unknown.asMessage();
                if (raw.next() && raw.number() == 1) {
                    object.add("metadata", metadata(raw.asMessage()));
                }
            }
        }
        return object;
    }

    /**
     * Decodes Kubernetes' {@code meta.v1.ObjectMeta} protobuf message, which is the first field of every stored object,
     * into JSON.
     */
    private static JsonObject metadata(ProtoFields meta) throws MalformedException {
        JsonObject metadata = new JsonObject();
        while (meta.next()) {
            switch (meta.number()) {
                case 1 -> metadata.addProperty("name", meta.asText());
                case 2 -> addText(metadata, "generateName", meta.asText());
                case 3 -> addText(metadata, "namespace", meta.asText());
                case 5 -> addText(metadata, "uid", meta.asText());
                case 7 -> metadata.addProperty("generation", meta.asLong());
                case 8 -> metadata.addProperty("creationTimestamp", time(meta.asMessage()));
                case 9 -> metadata.addProperty("deletionTimestamp", time(meta.asMessage()));
                case 11 -> addEntry(metadata, "labels", meta.asMessage());
                case 12 -> addEntry(metadata, "annotations", meta.asMessage());
                case 13 -> array(metadata, "ownerReferences").add(owner(meta.asMessage()));
                case 14 -> array(metadata, "finalizers").add(meta.asText());
                case 17 -> array(metadata, "managedFields").add(change(meta.asMessage()));
                default -> {}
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

    private static String time(ProtoFields time) throws MalformedException {
        long seconds = 0;
        while (time.next()) {
            seconds = time.number() == 1 ? time.asLong() : seconds;
        }
        return Instant.ofEpochSecond(Math.floorMod(seconds, 1L << 38)).toString();
    }

    private static void addEntry(JsonObject metadata, String map, ProtoFields entry) throws MalformedException {
        String key = "";
        String value = "";
        while (entry.next()) {
            if (entry.number() == 1) {
                key = entry.asText();
            } else {
                value = entry.asText();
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
    private static JsonObject change(ProtoFields entry) throws MalformedException {
        JsonObject change = new JsonObject();
        while (entry.next()) {
            switch (entry.number()) {
                case 1 -> change.addProperty("manager", entry.asText());
                case 2 -> change.addProperty("operation", entry.asText());
                case 4 -> change.addProperty("time", time(entry.asMessage()));
                case 8 -> addText(change, "subresource", entry.asText());
                default -> {}
            }
        }
        return change;
    }

    private static JsonObject owner(ProtoFields reference) throws MalformedException {
        JsonObject owner = new JsonObject();
        while (reference.next()) {
            switch (reference.number()) {
                case 1 -> owner.addProperty("kind", reference.asText());
                case 3 -> owner.addProperty("name", reference.asText());
                case 4 -> owner.addProperty("uid", reference.asText());
                case 5 -> owner.addProperty("apiVersion", reference.asText());
                case 6 -> owner.addProperty("controller", reference.asLong() != 0);
                default -> {}
            }
        }
        return owner;
    }
}
