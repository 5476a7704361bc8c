package io.quorlite.systemtests.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;

/** The steps that create, prune or hide backups. */
final class BackupSteps extends Steps {
    BackupSteps(SiteClient client, SiteOperator operator, Random random) {
        super(client, operator, random);
    }

    /** Writes until pruning has deleted the timeline's oldest base backup. */
    void passRetention(SiteHost host) throws Exception {
        String earliest = client.backup().earliest();
        client.await("pruning after " + earliest, Duration.ofMinutes(2), () -> {
            client.writeAndBackUp(host);
            return !Objects.equals(earliest, client.backup().earliest());
        });
    }

    /** Creates a backup file, possibly on a node that has just missed a write. The file must have that write. */
    void backUpToFile(SiteHost host) throws Exception {
        SiteHost writer = pick(site.hosts);
        if (writer != host) {
            host.stop();
        }
        client.write(writer);
        Set<String> served = client.served(writer);
        host.start();
        client.await("the start of " + host.name, SiteClient.LIMIT, () -> host.node() != null);
        Path file = site.backups.resolve("manual-" + random.nextInt(Integer.MAX_VALUE) + ".db");
        createBackupFile(host, file);
        assertThat(stored.inBackupFiles(file::endsWith))
                .as("the writes in a backup file")
                .containsAll(served);
    }

    /** Runs {@code backup prune}, after the cluster's revision has had a chance to pass that of a lost history. */
    void prune(SiteHost host) throws Exception {
        for (int writes = random.nextInt(6); writes > 0; writes--) {
            client.write(host);
        }
        client.writeAndBackUp(host);
        host.command("backup prune --keep 1 " + site.backups + (random.nextBoolean() ? " --all" : ""));
    }

    /** Unmounts the target for a while. The cluster must serve, warn, and begin no backup in the mount point. */
    void unmountTarget() throws Exception {
        if (random.nextBoolean()) {
            stop(site.hosts);
        }
        site.unmountTarget();
        site.hosts.forEach(SiteHost::start);
        client.await("a warning about the empty mount point", SiteClient.LIMIT, () -> {
            String value = client.write(first);
            var unused = client.eventually(
                    Duration.ofSeconds(5), () -> isBackupFailing() || client.isBackedUp(first, value));
            assertThat(site.target.resolve("continuous.json"))
                    .as("a new backup in an empty mount point")
                    .doesNotExist();
            return isBackupFailing();
        });
        assertThat(first.command("backup drill").exitCode())
                .as("the exit code of a drill without the backup")
                .isNotZero();
        site.mountTarget();
    }

    private boolean isBackupFailing() {
        return Alarm.LOST_BACKUP.isIn(String.valueOf(client.backup().failure()))
                && client.statusWarns("W-CONTINUOUS-FAILED");
    }

    /** Loses the site, and mounts the target only after the replicas have founded a cluster, which must say so. */
    void foundWithoutTarget() throws Exception {
        lose(site.hosts, List.of());
        site.unmountTarget();
        site.hosts.forEach(SiteHost::start);
        client.writeAndBackUp(first);
        client.await("a warning about the empty start", SiteClient.LIMIT, () -> client.statusWarns("W-STARTED-EMPTY"));
        site.mountTarget();
    }
}
