package io.quorlite.systemtests.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.Waiting;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the leader preference of members that run as the {@code etcd} command. */
class EtcdArbiterIT {
    @TempDir
    Path folder;

    private static void awaitLeader(EtcdProcess member) throws InterruptedException {
        Waiting.until(
                member.name + " to lead",
                EtcdProcess.LIMIT,
                () -> member.agent(0, "members").matches("(?s).* " + member.name + " +voter \\(leader\\).*"));
    }

    @Test
    void leaderMovesIntoLeaderDomainAndNotToTheArbiter() throws Exception {
        try (EtcdProcess a = new EtcdProcess(folder, "a");
                EtcdProcess b = new EtcdProcess(folder, "b");
                EtcdProcess arbiter = new EtcdProcess(folder, "c")) {
            arbiter.environment.put("NODE_AGENT_ROLE", "arbiter");
            for (EtcdProcess member : List.of(a, b, arbiter)) {
                member.environment.put("NODE_AGENT_FAILURE_DOMAIN", "site-" + member.name);
                member.start("--initial-cluster=a=" + a.peerUrl + ",b=" + b.peerUrl + ",c=" + arbiter.peerUrl);
            }
            arbiter.awaitOutput("this node is now an arbiter");
            b.awaitReady();
            a.awaitReady();
            Waiting.until(
                    "all failure domains",
                    EtcdProcess.LIMIT,
                    () -> a.agent(0, "members -o wide").split("site-", -1).length == 4);

            assertThat(a.agent(2, "move-leader --domain site-c")).contains("Domains: site-a, site-b");
            a.agent(0, "move-leader --domain site-a");
            awaitLeader(a);
            a.agent(0, "move-leader --domain site-b");
            awaitLeader(b);

            b.stop();
            awaitLeader(a);
            b.start().awaitReady();
            awaitLeader(b);
        }
    }
}
