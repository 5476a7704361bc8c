package io.quorlite.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.kubernetes.KubeClient.Response;
import io.quorlite.systemtests.kubernetes.judging.ObjectVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Scenarios for operations on single objects. Each test uses its own namespace. */
interface ObjectScenarios extends Scenarios {
    /** An API server option that makes events expire within a test's timeout. */
    String EVENTS = "--event-ttl=5s";

    Duration LIMIT = Duration.ofSeconds(60);

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    @Test
    default void apiServerReportsEtcdReady() throws Exception {
        String ready = plane().kubectl("get", "--raw", "/readyz?verbose");
        assertThat(ready).contains("[+]etcd ok", "[+]etcd-readiness ok").doesNotContain("[-]");
        System.out.println("kube-apiserver "
                + plane().server(1).client().get("/version").expect(200).get("gitVersion"));
    }

    @Test
    default void updateRequiresLatestResourceVersion() throws Exception {
        ConfigMaps objects = ConfigMaps.in(plane().server(1).client(), "writes");
        ObjectVersion first = ConfigMaps.version(objects.create("a", "one").expect(201));
        assertThat(objects.create("a", "two").reason()).isEqualTo("AlreadyExists");

        ObjectVersion second = ConfigMaps.version(objects.update(first, "two").expect(200));
        assertThat(second.revision()).isGreaterThan(first.revision());
        assertThat(objects.update(first, "three").reason()).isEqualTo("Conflict");
        assertThat(ConfigMaps.version(objects.get("a").expect(200))).isEqualTo(second);

        objects.client()
                .patch(objects.path() + "/a", "merge-patch+json", json("{'data': {'more': 'text'}}"))
                .expect(200);
        objects.delete("a").expect(200);
        objects.get("a").expect(404);
    }

    @Test
    default void serverSideApplyTracksFieldOwnership() throws Exception {
        ConfigMaps objects = ConfigMaps.in(plane().server(1).client(), "apply");
        String body = "{'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': {'name': 'a'}, 'data': {'%s': '%s'}}";
        String path = objects.path() + "/a?fieldManager=";
        KubeClient client = objects.client();
        String apply = "apply-patch+yaml";

        client.patch(path + "one", apply, json(body.formatted("text", "1"))).expect(201);
        client.patch(path + "two", apply, json(body.formatted("other", "2"))).expect(200);
        Response refused = client.patch(path + "two", apply, json(body.formatted("text", "2")));
        assertThat(refused.expect(409).get("message").getAsString()).contains("conflict with \"one\"");
        JsonObject forced = client.patch(path + "two&force=true", apply, json(body.formatted("text", "2")))
                .expect(200);

        // A field that the manager no longer applies is removed.
        assertThat(forced.getAsJsonObject("data")).isEqualTo(json("{'text': '2'}"));
    }

    @Test
    default void kubectlAppliesShowsAndDeletes() throws Exception {
        Path file = Files.writeString(plane().folder().resolve("objects.yaml"), """
            apiVersion: v1
            kind: Namespace
            metadata: {name: by-kubectl}
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web, namespace: by-kubectl}
            spec:
              replicas: 2
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec: {containers: [{name: web, image: example.org/web}]}
            """);
        assertThat(plane().kubectl("apply", "-f", file.toString())).contains("deployment.apps/web created");
        assertThat(plane().kubectl("apply", "-f", file.toString())).contains("deployment.apps/web unchanged");
        assertThat(plane().kubectl("get", "deployments", "-A", "-o", "name")).contains("deployment.apps/web");
        assertThat(plane().kubectl("delete", "-n", "by-kubectl", "deployment", "web"))
                .contains("deleted");
    }

    @Test
    default void deletingCrdDeletesItsCustomResources() throws Exception {
        KubeClient client = plane().server(1).client();
        String definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
        String widgets = "/apis/example.org/v1/namespaces/default/widgets";
        client.post(definitions, json("""
            {"metadata": {"name": "widgets.example.org"}, "spec": {
              "group": "example.org", "scope": "Namespaced",
              "names": {"plural": "widgets", "singular": "widget", "kind": "Widget"},
              "versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {
                "type": "object", "properties": {"size": {"type": "integer"}}}}}]}}
            """)).expect(201);
        String widget = "{'apiVersion': 'example.org/v1', 'kind': 'Widget', 'metadata': {'name': '%s'}, 'size': %s}";
        Waiting.until(
                "widgets to be served",
                LIMIT,
                () -> client.post(widgets, json(widget.formatted("a", "1"))).status() == 201);
        client.post(widgets, json(widget.formatted("b", "'large'"))).expect(422);
        assertThat(client.get(widgets).expect(200).getAsJsonArray("items")).hasSize(1);
        assertThat(stored("/registry/example.org/")).hasSize(1);

        client.delete(definitions + "/widgets.example.org").expect(200);
        Waiting.until(
                "the definition to go with its widgets",
                LIMIT,
                () -> client.get(definitions + "/widgets.example.org").status() == 404);
        assertThat(stored("/registry/example.org/")).isEmpty();
    }

    @Test
    default void eventsExpireAfterTtl() throws Exception {
        KubeClient client = plane().server(1).client();
        String events = "/api/v1/namespaces/default/events";
        client.post(events, json("{'metadata': {'name': 'short'}, 'involvedObject': {'namespace': 'default'}}"))
                .expect(201);
        client.get(events + "/short").expect(200);
        Waiting.until(
                "the event to end", LIMIT, () -> client.get(events + "/short").status() == 404);
    }

    @Test
    default void deletingNamespaceDeletesItsObjects() throws Exception {
        KubePrograms.require("kube-controller-manager"); // it performs the deletion
        ConfigMaps objects = ConfigMaps.in(plane().server(1).client(), "leaving");
        for (int i = 0; i < 20; i++) {
            objects.create("a" + i, "").expect(201);
        }
        assertThat(stored("/registry/configmaps/leaving/")).hasSize(20);
        plane().controllers("namespace-controller");
        String namespace = "/api/v1/namespaces/leaving";
        objects.client().delete(namespace).expect(200);
        Waiting.until(
                "the namespace to go",
                LIMIT,
                () -> objects.client().get(namespace).status() == 404);
        assertThat(stored("/registry/configmaps/leaving/")).isEmpty();
    }
}
