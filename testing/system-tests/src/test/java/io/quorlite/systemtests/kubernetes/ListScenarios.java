package io.quorlite.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.quorlite.systemtests.kubernetes.judging.ObjectEvent;
import io.quorlite.systemtests.kubernetes.judging.ObjectVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Scenarios for lists and watches of many objects. Each test uses its own namespace. */
interface ListScenarios extends Scenarios {
    int MANY = Integer.getInteger("kubernetes.objects", 5_000);

    @Test
    default void paginatedListIsConsistentSnapshot() throws Exception {
        for (ApiServer server : List.of(plane().server(1), plane().server(2))) {
            ConfigMaps objects = ConfigMaps.in(server.client(), "pages-" + server.name());
            List<ObjectVersion> written = new ArrayList<>();
            for (int i = 10; i < 40; i++) {
                written.add(ConfigMaps.version(objects.create("a" + i, "one").expect(201)));
            }
            JsonObject page = objects.list("?limit=10").expect(200);
            List<ObjectVersion> listed = ConfigMaps.versions(page);

            objects.update(written.get(25), "two").expect(200);
            objects.delete("a30").expect(200);
            objects.create("a39x", "new").expect(201);
            while (page.getAsJsonObject("metadata").has("continue")) {
                String next = page.getAsJsonObject("metadata").get("continue").getAsString();
                page = objects.list("?limit=10&continue=" + next).expect(200);
                listed.addAll(ConfigMaps.versions(page));
            }

            assertThat(listed).as(server.name()).isEqualTo(written);
        }
    }

    @Test
    default void eachApiServerShowsWritesThatTheOtherAcknowledged() throws Exception {
        try (SteadyObjects objects = SteadyObjects.begin("shared", List.of(plane().server(1), plane().server(2)))) {
            objects.awaitMore(300);
            System.out.println("two API servers: " + objects.judge());
        }
    }

    @Test
    default void listsAndWatchesManyObjectsCompletely() throws Exception {
        ConfigMaps objects = ConfigMaps.in(plane().server(1).client(), "many");
        ExecutorService clients = Executors.newFixedThreadPool(16);
        try (SteadyWatch watch = SteadyWatch.begin(objects)) {
            long startNanos = System.nanoTime();
            List<Future<ObjectVersion>> created = new ArrayList<>();
            for (int i = 0; i < MANY; i++) {
                String name = "a" + i;
                created.add(clients.submit(
                        () -> ConfigMaps.version(objects.create(name, name).expect(201))));
            }
            List<ObjectVersion> written = new ArrayList<>();
            for (Future<ObjectVersion> each : created) {
                written.add(each.get());
            }
            long seconds = (System.nanoTime() - startNanos) / 1_000_000_000;
            System.out.println(MANY + " objects created in " + seconds + " s");

            for (ApiServer server : List.of(plane().server(1), plane().server(2))) {
                JsonObject list = objects.at(server.client()).list("").expect(200);
                assertThat(ConfigMaps.versions(list)).containsExactlyInAnyOrderElementsOf(written);
            }
            watch.await(
                    written.stream().mapToLong(ObjectVersion::revision).max().orElseThrow());
            written.sort(Comparator.comparingLong(ObjectVersion::revision));
            assertThat(watch.events()).extracting(ObjectEvent::version).isEqualTo(written);
        } finally {
            clients.shutdownNow();
        }
    }
}
