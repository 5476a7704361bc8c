package io.quorlite.systemtests.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.replication.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** The steps in which hosts boot from older images of their volumes. */
final class RollbackSteps extends Steps {
    private final List<Image> images = new ArrayList<>();

    private record Image(Path path, long clusterId, Set<Long> members) {}

    RollbackSteps(SiteClient client, SiteOperator operator, Random random) {
        super(client, operator, random);
    }

    /** Keeps an image of the healthy site now and then, for later steps. */
    void keepImage() throws IOException {
        if (images.isEmpty() || random.nextInt(3) == 0) {
            images.add(image());
        }
    }

    private Image image() throws IOException {
        var store = SiteClient.node(first).store();
        return new Image(
                site.image(),
                store.status().clusterId(),
                store.members().stream().map(Member::id).collect(Collectors.toSet()));
    }

    void bootOldImage() throws Exception {
        boot(pick(images).path);
    }

    /** The clone has production's addresses, so production pauses. The target cannot tell that from idleness. */
    void runClone() throws Exception {
        stop(site.hosts);
        Path production = site.image();
        boot(random.nextBoolean() ? production : pick(images).path);
        operator.healAndWrite();
        client.writeAndBackUp(first);
        boot(production);
    }

    private void boot(Path image) throws Exception {
        stop(site.hosts);
        ledger.disksLost(List.of());
        for (SiteHost host : site.hosts) {
            site.boot(host, image);
        }
        site.note("all hosts boot from " + image);
    }

    /**
     * Rolls back any subset of the members. If those and a lagging member are a quorum, they may run and write without
     * the member that has all writes. The operator may then force a new cluster.
     */
    void rollBackMembers() throws Exception {
        List<SiteHost> current = new ArrayList<>(site.hosts);
        Collections.shuffle(current, random);
        Map<SiteHost, Path> rolledBack = takeImages(current.subList(0, pick(List.of(1, 1, 2, 2, 3))));
        List<SiteHost> stale = new ArrayList<>(rolledBack.keySet());
        if (stale.size() == 1 && random.nextInt(3) > 0) {
            stale.add(current.remove(1));
            stale.get(1).stop();
        }
        if (random.nextBoolean()) {
            client.writeAndBackUp(pick(current));
        } else {
            client.write(pick(current));
        }
        awaitApplied(current);
        current.removeAll(stale);

        stop(stale);
        for (Map.Entry<SiteHost, Path> image : rolledBack.entrySet()) {
            site.boot(image.getKey(), image.getValue());
            site.note(image.getKey().name + " boots from " + image.getValue());
        }
        ledger.disksLost(site.hosts);
        boolean alone = stale.size() == 2 && random.nextInt(3) > 0;
        if (alone) {
            SiteHost.stopAll(current);
            stale.forEach(SiteHost::start);
            client.write(pick(stale));
            awaitApplied(stale);
        }
        if (random.nextInt(alone ? 2 : 4) == 0) {
            Set<String> compared = operator.forceBestNode(pick(site.hosts));
            operator.heal();
            compared.removeAll(client.served(first));
            assertThat(compared)
                    .as("writes of a compared node that force-single has dropped")
                    .isEmpty();
        }
    }

    /**
     * Gives each host an image with the current members: the same image as the previous host, or a slightly later one.
     */
    private Map<SiteHost, Path> takeImages(List<SiteHost> hosts) throws Exception {
        awaitApplied(site.hosts);
        Image now = image();
        Image old = pick(images);
        Path image = random.nextBoolean() && old.clusterId == now.clusterId && old.members.equals(now.members)
                ? old.path
                : now.path;
        Map<SiteHost, Path> taken = new LinkedHashMap<>();
        for (SiteHost host : hosts) {
            if (!taken.isEmpty() && random.nextBoolean()) {
                client.write(host);
                awaitApplied(site.hosts);
                image = site.image();
            }
            taken.put(host, image);
        }
        return taken;
    }

    private void awaitApplied(List<SiteHost> hosts) throws Exception {
        for (SiteHost host : hosts) {
            var unused = client.served(host);
        }
    }
}
