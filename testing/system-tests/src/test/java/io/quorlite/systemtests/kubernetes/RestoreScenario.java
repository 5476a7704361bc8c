package io.quorlite.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.kubernetes.judging.ObjectEvent;
import io.quorlite.systemtests.kubernetes.judging.ObjectVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** Takes two running API servers, one with a watch cache and one without, through a restore of their store. */
final class RestoreScenario {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** One way to restore a backup. */
    interface Restore {
        void from(Path backup) throws Exception;
    }

    private final AgentCluster cluster;
    private final ConfigMaps cached;
    private final ConfigMaps uncached;

    RestoreScenario(AgentCluster cluster, ControlPlane plane) throws IOException {
        this.cluster = cluster;
        this.cached = ConfigMaps.in(plane.server(1).client(), "restored");
        this.uncached = cached.at(plane.server(2).client());
    }

    /** Creates a backup, changes objects, restores the backup, and checks what clients of the API servers see. */
    void run(Restore restore) throws Exception {
        ObjectVersion changed = create("changed");
        List<ObjectVersion> inBackup = List.of(changed, create("deleted"), create("unchanged"));
        Path backup = cluster.folder().resolve("backup.db");
        // A follower may not have applied the last write yet.
        cluster.leader().ok("backup", "create", "-f", backup.toString());

        long lastBefore;
        try (SteadyWatch ofCache = SteadyWatch.begin(cached);
                SteadyWatch ofStore = SteadyWatch.begin(uncached)) {
            cached.update(changed, "after the backup").expect(200);
            cached.delete("deleted").expect(200);
            lastBefore = create("created").revision();
            ofCache.await(lastBefore);
            ofStore.await(lastBefore);

            restore.from(backup);

            // The test writes nothing yet, so the API servers resume at the restored revision itself.
            for (SteadyWatch watch : List.of(ofCache, ofStore)) {
                Waiting.until(
                        "410 Gone for a watch from before the restore",
                        LIMIT,
                        () -> watch.end().isPresent());
                assertThat(watch.events()).as("the changes before the restore").hasSize(3);
            }
        }
        assertThat(relist(cached, "")).isEqualTo(inBackup);
        assertThat(relist(cached, "?resourceVersion=0")).as("the watch cache").isEqualTo(inBackup);
        assertThat(relist(uncached, "")).isEqualTo(inBackup);
        assertWritesAreWatched(changed, lastBefore);
        assertHealthy();
    }

    private ObjectVersion create(String name) throws IOException {
        return ConfigMaps.version(cached.create(name, name).expect(201));
    }

    /** Returns the first list that succeeds. An API server rejects lists while it reconnects or refills its cache. */
    private static List<ObjectVersion> relist(ConfigMaps objects, String query) throws InterruptedException {
        AtomicReference<KubeClient.Response> list = new AtomicReference<>();
        Waiting.until("a list after the restore", LIMIT, () -> {
            KubeClient.Response answer = objects.list(query);
            list.set(answer);
            return answer.status() == 200;
        });
        return ConfigMaps.versions(Objects.requireNonNull(list.get()).body());
    }

    private void assertWritesAreWatched(ObjectVersion restored, long lastBefore) throws Exception {
        // Each resource has its own connection to the store, and a write also reads the namespace.
        for (ConfigMaps objects : List.of(cached, uncached)) {
            Waiting.until(
                    "a ready API server",
                    LIMIT,
                    () -> objects.client().get("/readyz").status() == 200);
        }
        try (SteadyWatch ofCache = SteadyWatch.begin(cached);
                SteadyWatch ofStore = SteadyWatch.begin(uncached)) {
            ObjectVersion updated = ConfigMaps.version(
                    uncached.update(restored, "after the restore").expect(200));
            ObjectVersion created = create("created");
            assertThat(updated.revision()).isGreaterThan(lastBefore);
            for (SteadyWatch watch : List.of(ofCache, ofStore)) {
                watch.await(created.revision());
                assertThat(watch.events()).extracting(ObjectEvent::version).containsExactly(updated, created);
            }
        }
    }

    private void assertHealthy() throws Exception {
        for (AgentNode node : cluster.nodes()) {
            assertThat(node.ok("status").out()).doesNotContainIgnoringCase("corrupt");
            assertThat(node.directory().resolve("node.log")).content().doesNotContain("CORRUPT");
        }
    }
}
