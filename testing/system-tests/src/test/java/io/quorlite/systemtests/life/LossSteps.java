package io.quorlite.systemtests.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.support.FileTrees;
import io.quorlite.testing.Directories;
import io.quorlite.testing.FileDamage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;

/** The steps in which hosts lose or corrupt their data. */
final class LossSteps extends Steps {
    LossSteps(SiteClient client, SiteOperator operator, Random random) {
        super(client, operator, random);
    }

    void loseFiles(SiteHost host) throws Exception {
        lose(
                List.of(host),
                List.of(
                        pick(List.of("db", "db/sql", "raft", "raft/log", "identity", "peers", "pki/node.key")),
                        pick(List.of("identity", "peers", "backup-settings"))));
    }

    /** Leaves one node, which may lag behind the backup. A single node is forced into a new cluster without need. */
    void loseQuorum(SiteHost survivor) throws Exception {
        List<SiteHost> others = site.allBut(survivor);
        if (others.isEmpty()) {
            stop(site.hosts);
            survivor.command(SiteOperator.FORCE_SINGLE);
            return;
        }
        if (random.nextBoolean()) {
            survivor.stop();
            client.writeAndBackUp(others.get(0));
        }
        lose(others, random.nextBoolean() ? DATA : List.of());
    }

    void loseSite() throws Exception {
        if (random.nextBoolean()) {
            site.settings.putIfAbsent(BOOTSTRAP, String.valueOf(client.backup().timeline()));
        }
        lose(site.hosts, List.of());
    }

    void loseSiteAndLastSegment() throws Exception {
        client.writeAndBackUp(first);
        int timeline = client.backup().timeline();
        SiteHost.stopAll(site.hosts);
        stored.loseLastSegment(String.valueOf(timeline));
        lose(site.hosts, List.of());
    }

    void corrupt(SiteHost host) throws Exception {
        host.stop();
        Path file = pick(dataFiles(host));
        site.note(file + ": " + pick(List.of(FileDamage.values())).applyTo(file, new Random(random.nextLong())));
    }

    /** Corrupts every copy of an uploaded value on the only surviving host, and salvages the rest. */
    void salvageWithLoss(SiteHost host) throws Exception {
        String value = client.write(host);
        client.writeAndBackUp(host);
        SiteHost.stopAll(site.hosts);
        site.resetAllBut(host);
        for (Path file : dataFiles(host)) {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(value)) {
                FileDamage.replace(file, value, value.toUpperCase(Locale.ROOT));
            }
        }
        operator.salvage(host);
    }

    private static List<Path> dataFiles(SiteHost host) throws Exception {
        List<Path> files = new ArrayList<>();
        for (Path file : Directories.files(host.data)) {
            if (DATA.contains(host.data.relativize(file).getName(0).toString()) && Files.size(file) > 0) {
                files.add(file);
            }
        }
        Collections.sort(files);
        return files;
    }

    /** Starts a host that has lost its volume with {@code init()}. Its peers or the target reveal the cluster. */
    void loseVolumeWithLeftoverInit(SiteHost host) throws Exception {
        host.stop();
        FileTrees.delete(host.volume);
        ledger.disksLost(site.allBut(host));
        NodeThread run = host.startWithInit(site.hosts.size() > 1 && random.nextBoolean() ? Map.of() : site.settings);
        client.await("the end of the start", SiteClient.LIMIT, () -> !run.isAlive() || run.node() != null);
        site.note(host.name + " with init(): " + run.output);
        assertThat(run.isAlive())
                .as("a leftover init() has founded a second cluster")
                .isFalse();
        host.stop();
        FileTrees.delete(host.volume);
    }
}
