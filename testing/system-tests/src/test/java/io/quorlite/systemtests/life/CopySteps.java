package io.quorlite.systemtests.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.support.FileTrees;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** The steps in which a copy of a node or of its data runs beside the original. */
final class CopySteps extends Steps {
    /** How long a copy that does not exit gets for doing harm. */
    private static final Duration COPY_RUNS = Duration.ofSeconds(5);

    CopySteps(SiteClient client, SiteOperator operator, Random random) {
        super(client, operator, random);
    }

    /** Runs a copy of a host's volume for a while. {@code moved} gives the copy an advertised address of its own. */
    void runCopy(SiteHost original, boolean moved) throws Exception {
        SiteHost copy = original.copy(moved);
        try {
            if (site.hosts.size() == 1) {
                writeOnBoth(original, copy);
            } else {
                requireRejection(original, copy, moved);
            }
        } finally {
            copy.stop();
        }
        FileTrees.delete(copy.volume);
        if (site.hosts.size() == 1) {
            ledger.disksLost(site.hosts);
        }
    }

    /** The copy of a single node serves, and shares only the backups with the original. */
    private void writeOnBoth(SiteHost original, SiteHost copy) throws Exception {
        copy.start();
        for (int round = random.nextInt(2); round < 2; round++) {
            String value = client.write(copy);
            if (random.nextBoolean()) {
                client.write(original);
            }
            var unused = client.eventually(COPY_RUNS, () -> client.isBackedUp(copy, value));
        }
    }

    /** The original stays up if the copy has its address, because that copy would count as a moved volume. */
    private void requireRejection(SiteHost original, SiteHost copy, boolean moved) throws Exception {
        NodeThread run = copy.start();
        if (moved) {
            var unused = random.nextBoolean() && client.eventually(Duration.ofSeconds(2), () -> !run.isAlive());
            original.stop();
        }
        client.write(pick(site.allBut(original)));
        var unused = client.eventually(COPY_RUNS, () -> {
            assertThat(copy.isReady())
                    .as("a copy serves as member " + original.name)
                    .isFalse();
            return !run.isAlive();
        });
        site.note("the copy has said: " + run.output);
        if (!run.isAlive()) {
            assertThat(run.output.toString())
                    .as("the reason for the copy's exit")
                    .matches(Alarm.COPY_OR_ROLLBACK::isIn);
        }
    }

    /** Restores a staging copy, which must have the original's data, and must leave the original's backups alone. */
    void runStagingCopy() throws Exception {
        client.writeAndBackUp(first);
        Set<String> served = client.served(first);
        String source = site.continuous && client.fork().isEmpty() && random.nextBoolean()
                ? site.target.toString()
                : createBackupFile(first).toString();
        assertThat(site.spare
                        .command("restore --staging-copy " + source + site.spare.identity())
                        .exitCode())
                .as("the exit code of a staging copy")
                .isZero();
        assertThat(client.served(site.spare)).as("the data of a staging copy").isEqualTo(served);
        Set<String> owed = Set.copyOf(ledger.owed);
        String value = client.write(site.spare);
        ledger.owed.retainAll(owed);
        client.writeAndBackUp(first);
        discardSpare();
        for (Set<String> backedUp : List.of(stored.inTimelines(), stored.inBackupFiles(name -> true))) {
            assertThat(backedUp).as("the backups after a staging copy has run").doesNotContain(value);
        }
    }

    void restoreForATrial() throws Exception {
        if (site.spare
                        .command("restore --others-running " + site.target + site.spare.identity())
                        .exitCode()
                == 0) {
            client.writeAndBackUp(site.spare);
        }
        discardSpare();
    }
}
