package io.quorlite.systemtests.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.testing.FileDamage;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the advice for a member of the {@code etcd} command with the means of a pod: variables, restarts and the log.
 */
@RealTime
class EtcdAdviceIT {
    @TempDir
    Path folder;

    @Test
    void variableSalvagesOnceAndLosesDataOnlyIfAccepted() throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        try (EtcdProcess member = new EtcdProcess(folder, "one")) {
            member.start().awaitReady();
            member.etcdctl("put /old fragile");
            member.etcdctl("put /today precious");
            member.stop();
            FileDamage.replace(member.directory.resolve("db/quorlite.db"), "fragile", "XXXXXXX");
            member.start().awaitReady();
            member.awaitOutput("corrupt key /old");
            member.environment.put("QUORLITE_SALVAGE", wordAfter("QUORLITE_SALVAGE=", member.agent(12, "status")));
            member.stop();
            FileDamage.replace(member.directory.resolve("raft/log/00000000000000000001.segment"), "fragile", "XXXXXXX");

            member.start().awaitOutput("nothing was salvaged");
            assertThat(member.output()).contains("a salvage loses: key /old");
            assertThat(member.directory).isDirectoryNotContaining("glob:**/old-*");
            member.environment.put("QUORLITE_SALVAGE", wordAfter("change the variable to ", member.output()));
            member.kill();

            member.start().awaitReady();
            assertThat(member.etcdctl("get --prefix /")).contains("precious").doesNotContain("/old");
            member.stop();

            member.start().awaitReady();
            assertThat(member.output()).contains("ignoring QUORLITE_SALVAGE");
        }
    }

    private static String wordAfter(String start, String text) {
        assertThat(text).contains(start);
        return text.substring(text.indexOf(start) + start.length()).split(" ", 2)[0];
    }

    @Test
    void statusSaysWhyAReplicaWaits() throws Exception {
        try (EtcdProcess member = new EtcdProcess(folder, "db-1")) {
            member.start(
                            "--quorlite-replicas=1",
                            "--initial-advertise-peer-urls=" + member.peerUrl.replace("127.0.0.1", "db-1.localhost"))
                    .awaitOutput("is waiting to join");

            assertThat(member.agent(3, "status")).contains("The node is starting", "only 1 replicas are declared");
            member.kill();
            assertThat(member.agent(3, "status")).contains("not running");
        }
    }

    @Test
    void acceptanceExpiresIfTheMemberContinuesInItsCluster() throws Exception {
        try (EtcdProcess one = new EtcdProcess(folder, "one");
                EtcdProcess two = new EtcdProcess(folder, "two")) {
            String cluster = "--initial-cluster=one=" + one.peerUrl + ",two=" + two.peerUrl;
            one.start(cluster);
            two.start(cluster).awaitReady();
            one.awaitReady();
            one.environment.put("QUORLITE_SALVAGE", wordAfter("QUORLITE_SALVAGE=", one.agent(9, "recover salvage")));
            two.kill();
            one.kill();
            one.start(cluster).awaitOutput("and restart");
            one.environment.put("QUORLITE_SALVAGE", wordAfter("change the variable to ", one.output()));
            two.start(cluster).awaitReady();
            one.awaitReady();
            two.kill();
            one.kill();

            one.start(cluster).awaitOutput("nothing was salvaged");

            one.environment.put("QUORLITE_SALVAGE", wordAfter("change the variable to ", one.output()));
            one.kill();
            one.start(cluster).awaitReady();
        }
    }
}
