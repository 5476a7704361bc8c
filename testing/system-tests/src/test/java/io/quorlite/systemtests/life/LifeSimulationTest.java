package io.quorlite.systemtests.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes clusters of one and three nodes through seeded losses, rollbacks, copies, backups and recoveries, with power
 * cuts between the durable steps. The nodes and commands are the product's, and {@link SiteOperator} follows their
 * advice. The verdicts:
 *
 * <ul>
 *   <li>The product never deletes the last copy of an acknowledged write unasked.
 *   <li>A write in the target, in the cluster's scheduled backups or on a compared node is served, or a message names
 *       it.
 *   <li>No copy acts for a member, and no node founds a second cluster, or an empty cluster or a new backup silently.
 *   <li>No {@link Alarm} is raised without a cause.
 *   <li>The advice leads to a healthy cluster with a proven backup, and an ordinary recovery needs no operator.
 * </ul>
 *
 * <p>A seed fixes the faults, but not the threads' timing. {@code -Dlife.seeds} sets the number of seeds.
 */
@Full
@SafetyVerdict
class LifeSimulationTest {
    @TempDir
    Path temp;

    @Test
    void acknowledgedWritesAreServedOrNamedAsLost() throws Exception {
        run(LongStream.of(Seeds.take(Integer.getInteger("life.seeds", 24)))
                .mapToObj(String::valueOf)
                .toList());
    }

    @Test
    @Hunt
    void formerlyFailingSeedsPass() throws Exception {
        run(List.of(
                // a clone of a replaced cluster
                "82631:SITE_LOST,CLONE,RETENTION_PASSES,OLD_IMAGE,SITE_LOST",
                // a member without its log and its list of peers
                "82743:SITE_AND_SEGMENT_LOST,CLONE,CORRUPTION,FILES_LOST,SITE_LOST",
                // a power cut in a join
                "82803:SITE_LOST,FILES_LOST,TRIAL_RESTORE,QUORUM_LOST,VOLUME_LOST",
                // an image with SQL pages beyond its applied index
                "11:MEMBERS_ROLLED_BACK",
                // a rolled-back quorum that repeats a term
                "1019:MEMBERS_ROLLED_BACK",
                "1011:MEMBERS_ROLLED_BACK,MEMBERS_ROLLED_BACK,MEMBERS_ROLLED_BACK",
                // a salvage that renames the database, and one that leaves a lost key's name in the backup
                "850869:LEFTOVER_INIT,CORRUPTION",
                "845754:RETENTION_PASSES,SITE_LOST,LOSSY_SALVAGE,SITE_LOST",
                // a power cut in force-single, and the restore of a timeline that a copy has also written
                "850867:COPY_AT_OTHER_ADDRESS,OLD_IMAGE,QUORUM_LOST,MEMBERS_ROLLED_BACK,MEMBERS_ROLLED_BACK",
                "845753:RESTORE_TO_REVISION,SITE_LOST,RESTORE_TO_REVISION,SITE_LOST,COPY_AT_SAME_ADDRESS",
                // pruning before the uploader has noticed a copy, and a power cut in the upload of a restore
                "464844:LEFTOVER_INIT,BACKUP_PRUNE,FILE_ON_FRESH_HOST,RESTORE_TO_REVISION,COPY_AT_OTHER_ADDRESS",
                "464838:SITE_LOST,SITE_LOST,COPY_AT_OTHER_ADDRESS,CLONE,SITE_LOST",
                // a base backup of the original that supersedes a copy's segment
                "614134",
                // a timeline with a stray write of the cluster that then began the next timeline
                "711201",
                // a target that vanishes during the first base backup of a timeline
                "711394",
                // a copy of an embedded node with another advertised host
                "15:COPY_AT_SAME_ADDRESS,COPY_AT_OTHER_ADDRESS"));
    }

    private void run(List<String> seeds) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1500m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:ReservedCodeCacheSize=128m",
                "--enable-native-access=ALL-UNNAMED",
                "-javaagent:" + agentJar(),
                "-Djdk.net.hosts.file=" + hostsFile(),
                "-Dtest.fork=" + Integer.getInteger("test.fork", 0),
                "-cp",
                System.getProperty("java.class.path"),
                LifeRunner.class.getName(),
                temp.toString()));
        command.addAll(seeds);
        Path output = temp.resolve("output");
        Process runner = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            runner.waitFor(10L + seeds.size() / 2, TimeUnit.MINUTES);
        } finally {
            runner.destroyForcibly().waitFor();
        }
        for (String seed : seeds) {
            Path journal = temp.resolve(seed.replaceFirst(":.*", "")).resolve("journal");
            if (Files.exists(journal)) {
                System.out.println(Files.readString(journal));
            }
        }
        assertThat(runner.exitValue()).as(Files.readString(output)).isZero();
    }

    private Path agentJar() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", SimulatedOs.class.getName());
        Path jar = temp.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }

    private Path hostsFile() throws IOException {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (int network = 0; network < Site.NETWORKS; network++) {
            for (int ordinal = 0; ordinal < Site.HOSTS; ordinal++) {
                lines.add(Site.address(network, ordinal) + " " + Site.hostName(network, "db-" + ordinal));
                lines.add(Site.address(network, Site.COPY) + " " + Site.copyName(network, "db-" + ordinal));
            }
        }
        return Files.write(temp.resolve("hosts"), lines);
    }
}
