package io.quorlite.server.internal.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.List;

/**
 * Removes line breaks from the base64 fields of a JSON request. The {@code base64} command wraps its output, and etcd's
 * gateway accepts that, but protobuf's parser for Java does not.
 */
final class Base64LineBreaks {
    private Base64LineBreaks() {}

    /**
     * Edits {@code json}, a message of {@code type}, in place. Values of the wrong type are left for the parser to
     * reject. Gson's nesting limit bounds the recursion.
     */
    static void remove(Descriptor type, JsonElement json) {
        if (!(json instanceof JsonObject message)) {
            return;
        }
        for (FieldDescriptor field : type.getFields()) {
            for (String name : field.getName().equals(field.getJsonName())
                    ? List.of(field.getName())
                    : List.of(field.getName(), field.getJsonName())) {
                JsonElement value = message.get(name);
                if (value != null && value.isJsonArray()) {
                    value.getAsJsonArray().asList().replaceAll(element -> withoutLineBreaks(field, element));
                } else if (value != null) {
                    message.add(name, withoutLineBreaks(field, value));
                }
            }
        }
    }

    private static JsonElement withoutLineBreaks(FieldDescriptor field, JsonElement value) {
        if (field.getType() == FieldDescriptor.Type.BYTES && value instanceof JsonPrimitive text && text.isString()) {
            return new JsonPrimitive(text.getAsString().replace("\n", "").replace("\r", ""));
        }
        if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            remove(field.getMessageType(), value);
        }
        return value;
    }
}
