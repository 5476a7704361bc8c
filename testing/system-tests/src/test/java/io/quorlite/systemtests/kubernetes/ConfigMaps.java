package io.quorlite.systemtests.kubernetes;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.quorlite.systemtests.kubernetes.KubeClient.Response;
import io.quorlite.systemtests.kubernetes.judging.ObjectVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.StreamSupport;

/** A client for ConfigMaps with one text entry, in one namespace on one API server. */
record ConfigMaps(KubeClient client, String namespace) {
    static final String TEXT = "text";

    /** Creates the namespace and returns a client for it. */
    static ConfigMaps in(KubeClient client, String namespace) throws IOException {
        JsonObject body = new JsonObject();
        body.add("metadata", metadata(namespace));
        client.post("/api/v1/namespaces", body).expect(201);
        return new ConfigMaps(client, namespace);
    }

    static JsonObject metadata(String name) {
        JsonObject metadata = new JsonObject();
        metadata.addProperty("name", name);
        return metadata;
    }

    /** Returns a client for the same namespace on another API server. */
    ConfigMaps at(KubeClient other) {
        return new ConfigMaps(other, namespace);
    }

    String path() {
        return "/api/v1/namespaces/" + namespace + "/configmaps";
    }

    private static JsonObject body(JsonObject metadata, String text) {
        JsonObject data = new JsonObject();
        data.addProperty(TEXT, text);
        JsonObject body = new JsonObject();
        body.add("metadata", metadata);
        body.add("data", data);
        return body;
    }

    Response create(String name, String text) throws IOException {
        return client.post(path(), body(metadata(name), text));
    }

    /**
     * Updates an object.
     *
     * @param known the version to replace; the update fails with a conflict if it is not the latest
     */
    Response update(ObjectVersion known, String text) throws IOException {
        JsonObject metadata = metadata(known.name());
        metadata.addProperty("resourceVersion", Long.toString(known.revision()));
        return client.put(path() + "/" + known.name(), body(metadata, text));
    }

    Response get(String name) throws IOException {
        return client.get(path() + "/" + name);
    }

    Response delete(String name) throws IOException {
        return client.delete(path() + "/" + name);
    }

    /** Lists the objects. Without a resource version in {@code query}, the list includes all acknowledged writes. */
    Response list(String query) throws IOException {
        return client.get(path() + query);
    }

    static ObjectVersion version(JsonObject object) {
        JsonObject data = object.getAsJsonObject("data");
        return new ObjectVersion(
                object.getAsJsonObject("metadata").get("name").getAsString(),
                revision(object),
                data == null || !data.has(TEXT) ? "" : data.get(TEXT).getAsString());
    }

    static long revision(JsonObject object) {
        return object.getAsJsonObject("metadata").get("resourceVersion").getAsLong();
    }

    static List<ObjectVersion> versions(JsonObject list) {
        return new ArrayList<>(StreamSupport.stream(list.getAsJsonArray("items").spliterator(), false)
                .map(JsonElement::getAsJsonObject)
                .map(ConfigMaps::version)
                .toList());
    }
}
