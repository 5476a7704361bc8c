package io.quorlite.agent.data.restore;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.kubernetes.KubernetesObject;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a stored Kubernetes object that a restore considers. Does no I/O.
 *
 * @param uid null if the value is encrypted or is no Kubernetes object
 * @param owners the UIDs of the object's owners
 * @param terminating whether the object's deletion has been requested
 */
record ObjectMetadata(@Nullable String uid, List<String> owners, boolean terminating) {
    private static final ObjectMetadata UNKNOWN = new ObjectMetadata(null, List.of(), false);

    static ObjectMetadata of(Bytes value) {
        String json = KubernetesObject.json(value.unsafeArray());
        try {
            if (json == null
                    || !(JsonParser.parseString(json).getAsJsonObject().get("metadata")
                            instanceof JsonObject metadata)) {
                return UNKNOWN;
            }
            List<String> owners = new ArrayList<>();
            if (metadata.get("ownerReferences") instanceof JsonArray references) {
                for (JsonElement reference : references) {
                    String owner = reference instanceof JsonObject object ? text(object, "uid") : null;
                    if (owner != null) {
                        owners.add(owner);
                    }
                }
            }
            return new ObjectMetadata(text(metadata, "uid"), owners, text(metadata, "deletionTimestamp") != null);
        } catch (JsonParseException e) {
            return UNKNOWN;
        }
    }

    private static @Nullable String text(JsonObject object, String name) {
        JsonElement field = object.get(name);
        return field != null && field.isJsonPrimitive() ? field.getAsString() : null;
    }
}
