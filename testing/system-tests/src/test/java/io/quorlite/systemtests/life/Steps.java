package io.quorlite.systemtests.life;

import io.quorlite.internal.support.FileTrees;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/** The base of each group of steps: the parts of a life, and the actions that several groups need. Not thread-safe. */
abstract class Steps {
    static final String BOOTSTRAP = "backup.continuous.bootstrap";
    static final List<String> DATA = List.of("db", "raft", "identity");

    final Site site;
    final SiteHost first;
    final WriteLedger ledger;
    final StoredWrites stored;
    final SiteClient client;
    final SiteOperator operator;
    final Random random;

    Steps(SiteClient client, SiteOperator operator, Random random) {
        this.client = client;
        this.operator = operator;
        this.random = random;
        site = client.site();
        first = site.first();
        ledger = client.ledger();
        stored = client.stored();
    }

    /** Stops the hosts, or cuts the power of the whole site. */
    final void stop(List<SiteHost> hosts) throws Exception {
        if (random.nextBoolean()) {
            site.cutPower();
        } else {
            SiteHost.stopAll(hosts);
        }
    }

    /** Deletes files of the data directories, or the whole volumes if {@code files} is empty. */
    final void lose(List<SiteHost> hosts, List<String> files) throws Exception {
        stop(hosts);
        for (SiteHost host : hosts) {
            site.note(host.name + " loses " + (files.isEmpty() ? "its volume" : files));
            for (Path lost : files.isEmpty()
                    ? List.of(host.volume)
                    : files.stream().map(host.data::resolve).toList()) {
                FileTrees.delete(lost);
            }
        }
        if (2 * hosts.size() > site.hosts.size() && (files.isEmpty() || files.equals(DATA))) {
            ledger.disksLost(List.of());
        }
    }

    /** Creates a backup file outside the site's shares, where the verdicts do not count it as a copy. */
    final Path createBackupFile(SiteHost host) throws Exception {
        Path file = Files.createTempDirectory(site.root, "backup").resolve("backup.db");
        createBackupFile(host, file);
        return file;
    }

    /** Retries, because a node rejects the command during a scheduled backup. */
    final void createBackupFile(SiteHost host, Path file) throws Exception {
        String command = "backup create -f " + file;
        client.await(command, SiteClient.LIMIT, () -> host.command(command).exitCode() == 0);
    }

    final void discardSpare() throws Exception {
        site.spare.stop();
        FileTrees.delete(site.spare.volume);
    }

    final <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
