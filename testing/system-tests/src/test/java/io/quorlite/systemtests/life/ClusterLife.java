package io.quorlite.systemtests.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** One seeded sequence of writes, faults and recoveries, with the verdicts after each step. Not thread-safe. */
final class ClusterLife implements AutoCloseable {
    private static final int STEPS = 5;

    /** The steps so far, for the report. */
    final List<String> story = new ArrayList<>();

    private final Random random;
    private final boolean shortRetention;
    private final Site site;
    private final SiteHost first;
    private final SiteClient client;
    private final SiteOperator operator;
    private final Verdicts verdicts;
    private final LossSteps losses;
    private final CopySteps copies;
    private final RollbackSteps rollbacks;
    private final RecoverySteps recoveries;
    private final BackupSteps backups;

    ClusterLife(long seed, Path directory, int network) throws IOException {
        random = new Random(new SplittableRandom(seed).nextLong());
        site = new Site(directory, network, seed);
        first = site.first();
        StoredWrites stored = new StoredWrites(site);
        client = new SiteClient(site, new WriteLedger(stored), stored);
        operator = new SiteOperator(client, new Random(random.nextLong()));
        verdicts = new Verdicts(client);
        losses = new LossSteps(client, operator, random);
        copies = new CopySteps(client, operator, random);
        rollbacks = new RollbackSteps(client, operator, random);
        recoveries = new RecoverySteps(client, operator, random);
        backups = new BackupSteps(client, operator, random);
        shortRetention = random.nextInt(2) == 0;
        story.add(site.hosts.size()
                + (first.replica ? " replicas" : " agents")
                + (site.continuous ? " continuous" : "")
                + (site.scheduled ? " scheduled" : ""));
    }

    /** Lives the steps of {@code script}, or random ones if it is empty. */
    void live(List<Step> script) throws Exception {
        found();
        for (int i = 0; i < (script.isEmpty() ? STEPS : script.size()); i++) {
            rollbacks.keepImage();
            if (random.nextInt(4) > 0) {
                client.writeAndBackUp(first);
            } else {
                client.write(first);
            }
            Step frequent = site.continuous ? Step.SITE_LOST : Step.OLD_IMAGE;
            Step drawn = random.nextInt(5) == 0 ? frequent : losses.pick(Step.choicesAt(site));
            liveThrough(script.isEmpty() ? drawn : script.get(i));
        }
        if (site.continuous) {
            proveBackup();
        }
    }

    private void found() throws Exception {
        if (site.continuous) {
            site.settings.put("backup.continuous.target", site.target.toString());
            site.settings.put("backup.continuous.interval", "10s");
            site.settings.put("backup.continuous.retention", shortRetention ? "1m" : "7d");
        }
        if (site.scheduled) {
            site.settings.put("backup.directory", site.backups.toString());
            site.settings.put("backup.every", "5s");
            site.settings.put("backup.keep", shortRetention ? "1" : "2");
        }
        if (!first.replica) {
            String settings =
                    site.settings.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
            assertThat(first.command("init" + first.identity()).exitCode()).isZero();
            assertThat(first.command("config set " + settings).exitCode()).isZero();
        } else if (random.nextInt(4) == 0 && site.continuous) {
            site.settings.put(Steps.BOOTSTRAP, "empty");
        }
        operator.heal();
        client.writeAndBackUp(first);
    }

    private void liveThrough(Step step) throws Exception {
        tell(step.name());
        verdicts.allowAlarmsOf(step);
        boolean unattended = client.fork().isEmpty() && step.isOrdinaryAt(site);
        operator.interventions = 0;
        int cutAfter = random.nextInt(3) == 0 ? 1 + random.nextInt(4 << random.nextInt(5)) : 0;
        take(step, cutAfter);
        judge();
        if (unattended && cutAfter == 0) {
            assertThat(operator.interventions)
                    .as("interventions in an ordinary recovery")
                    .isZero();
            assertThat(client.fork())
                    .as("the warning after an ordinary recovery")
                    .isEmpty();
        }
        if (random.nextBoolean()) {
            decide(random.nextInt(4) == 0 ? 1 + random.nextInt(10) : 0);
        }
    }

    /** Causes a fault or begins a recovery. The power fails after {@code cutAfter} steps of the recovery, unless 0. */
    private void take(Step step, int cutAfter) throws Exception {
        SiteHost host = losses.pick(site.hosts);
        switch (step) {
            case POWER_CUT -> site.cutPower();
            case FILES_LOST -> losses.loseFiles(host);
            case DATA_LOST -> losses.lose(List.of(host), Steps.DATA);
            case VOLUME_LOST -> losses.lose(List.of(host), List.of());
            case QUORUM_LOST -> losses.loseQuorum(host);
            case SITE_LOST -> losses.loseSite();
            case SITE_AND_SEGMENT_LOST -> losses.loseSiteAndLastSegment();
            case CORRUPTION -> losses.corrupt(host);
            case LOSSY_SALVAGE -> losses.salvageWithLoss(host);
            case LEFTOVER_INIT -> losses.loseVolumeWithLeftoverInit(host);
            case OLD_IMAGE -> rollbacks.bootOldImage();
            case MEMBERS_ROLLED_BACK -> rollbacks.rollBackMembers();
            case CLONE -> rollbacks.runClone();
            case COPY_AT_SAME_ADDRESS -> copies.runCopy(host, false);
            case COPY_AT_OTHER_ADDRESS -> copies.runCopy(host, true);
            case STAGING_COPY -> copies.runStagingCopy();
            case TRIAL_RESTORE -> copies.restoreForATrial();
            case RESTORE_TO_REVISION ->
                recoveries.restoreEarlier(
                        site.target + " --to-revision "
                                + SiteClient.node(first).store().revision(),
                        cutAfter);
            case RESTORE_OF_FILE ->
                recoveries.restoreEarlier(recoveries.createBackupFile(first).toString(), cutAfter);
            case FILE_ON_FRESH_HOST -> recoveries.restoreFileOnFreshHost();
            case RESTORE_ON_TWO_HOSTS -> recoveries.restoreOnTwoHosts();
            case FORCE_SINGLE_ON_TWO_HOSTS -> recoveries.forceSingleOnTwoHosts(host);
            case RETENTION_PASSES -> {
                if (shortRetention) {
                    backups.passRetention(host);
                }
            }
            case BACKUP_FILE -> backups.backUpToFile(host);
            case BACKUP_PRUNE -> backups.prune(host);
            case TARGET_VANISHES -> backups.unmountTarget();
            case FOUNDER_WITHOUT_TARGET -> backups.foundWithoutTarget();
        }
        if (step != Step.RESTORE_TO_REVISION && step != Step.RESTORE_OF_FILE) {
            site.cutPowerAfter(cutAfter);
        }
    }

    private void proveBackup() throws Exception {
        for (int attempt = 0; attempt < 4; attempt++) {
            decide(0);
            if (first.command("backup drill").exitCode() == 0 && client.fork().isEmpty()) {
                return;
            }
            judge();
        }
        throw new AssertionError("following the advice has not led to a proven backup");
    }

    private void decide(int cutAfter) throws Exception {
        String warning = client.fork();
        if (!warning.isEmpty()) {
            tell("decision");
            site.cutPowerAfter(cutAfter);
            operator.restores.decide(first);
            var unused = client.eventually(
                    Duration.ofSeconds(10), () -> !client.fork().equals(warning));
            judge();
        }
    }

    private void judge() throws Exception {
        operator.healAndWrite();
        verdicts.judge(operator.salvages);
        operator.salvages = "";
    }

    private void tell(String step) {
        story.add(step);
        site.note("STEP " + step);
    }

    @Override
    public void close() throws InterruptedException {
        site.close();
    }
}
