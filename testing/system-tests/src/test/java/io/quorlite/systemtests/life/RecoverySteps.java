package io.quorlite.systemtests.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.support.FileTrees;
import io.quorlite.systemtests.life.SiteHost.Reply;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** The steps in which the operator chooses a recovery, rightly or wrongly. */
final class RecoverySteps extends Steps {
    RecoverySteps(SiteClient client, SiteOperator operator, Random random) {
        super(client, operator, random);
    }

    /** Writes, and then restores {@code source}, which has the current state. */
    void restoreEarlier(String source, int cutAfter) throws Exception {
        Set<String> wanted = client.served(first);
        client.writeAndBackUp(first);
        site.cutPowerAfter(cutAfter);
        if (random.nextBoolean()) {
            operator.restores.restoreRunning(first, "restore " + source, wanted);
        } else {
            operator.restores.restoreStopped(first, source, wanted);
        }
    }

    /** Tries a file after the loss of the site. A newer continuous backup must stop that restore. */
    void restoreFileOnFreshHost() throws Exception {
        Path file = createBackupFile(first);
        Set<String> saved = client.served(first);
        client.writeAndBackUp(first);
        lose(site.hosts, List.of());
        Reply reply = first.command("restore " + file + first.identity());
        if (site.continuous) {
            assertThat(reply.exitCode())
                    .as("the exit code of a restore that passes over newer data")
                    .isNotZero();
            assertThat(reply.text()).contains(site.target.toString());
        } else {
            assertThat(client.served(first)).as("the data of a restored file").isEqualTo(saved);
        }
    }

    /** Restores the lost site on a new host, and then on an old one. The new host is lost too. */
    void restoreOnTwoHosts() throws Exception {
        lose(site.hosts, List.of());
        operator.restores.restoreStopped(site.spare, site.target.toString(), null);
        if (random.nextBoolean()) {
            client.writeAndBackUp(site.spare);
        }
        assertThat(site.spare.node()).as("the node of the first restore").isNotNull();
        assertThat(first.command("restore --yes " + site.target + first.identity())
                        .exitCode())
                .as("the exit code of a second restore")
                .isNotZero();
        discardSpare();
        FileTrees.delete(first.volume);
    }

    void forceSingleOnTwoHosts(SiteHost host) throws Exception {
        var unused = client.served(host);
        stop(site.hosts);
        assertThat(host.command(SiteOperator.FORCE_SINGLE).exitCode()).isZero();
        assertThat(pick(site.allBut(host)).command(SiteOperator.FORCE_SINGLE).exitCode())
                .as("the exit code of a second force-single")
                .isNotZero();
        site.resetAllBut(host);
    }
}
