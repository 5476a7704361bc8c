package io.quorlite.systemtests.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three founding members as the {@code etcd} command, with missing members, lost volumes and new addresses. */
@RealTime
class EtcdFoundersIT {
    @TempDir
    Path folder;

    private EtcdProcess m1;
    private EtcdProcess m2;
    private EtcdProcess m3;

    @BeforeEach
    void createMembers() throws IOException {
        m1 = new EtcdProcess(folder, "m1");
        m2 = new EtcdProcess(folder, "m2");
        m3 = new EtcdProcess(folder, "m3");
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
    }

    @AfterEach
    void stopMembers() throws Exception {
        for (EtcdProcess member : List.of(m1, m2, m3)) {
            member.close();
        }
    }

    private String peerUrls() {
        return Stream.of(m1, m2, m3).map(each -> each.name + "=" + each.peerUrl).collect(Collectors.joining(","));
    }

    private void start(EtcdProcess... members) throws IOException {
        for (EtcdProcess member : members) {
            member.start("--initial-cluster=" + peerUrls());
        }
    }

    private void serve(EtcdProcess... members) throws Exception {
        start(members);
        for (EtcdProcess member : members) {
            member.awaitReady();
        }
    }

    @Test
    void twoOfThreeFoundersEnableAuthentication() throws Exception {
        serve(m1, m2);

        m1.etcdctl("user add root:secret");
        m2.etcdctl("auth enable");

        serve(m3);
        assertThat(m3.etcdctl("--user root:secret user list")).contains("root");
    }

    @Test
    void wipedVoterStopsAndTheClusterKeepsAnAcknowledgedWrite() throws Exception {
        serve(m1, m2, m3);
        m3.etcdctl("put seen all");
        m3.stop();
        m1.etcdctl("put acknowledged yes");
        m1.stop();
        m2.stop();
        FileTrees.delete(m2.directory);

        start(m2);
        Waiting.until(
                "m2 to create its directory", EtcdProcess.LIMIT, () -> Files.exists(m2.directory.resolve("raft")));
        start(m3);

        assertThat(m2.awaitExit()).isNotZero();
        assertThat(m2.output()).contains("has already been bootstrapped");
        serve(m1);
        m3.awaitReady();
        assertThat(m3.etcdctl("get acknowledged --print-value-only")).isEqualTo("yes\n");
    }

    @Test
    void allMembersMoveToNewAddresses() throws Exception {
        serve(m1, m2, m3);
        m3.etcdctl("put key value");
        for (EtcdProcess member : List.of(m1, m2, m3)) {
            member.stop();
            member.peerUrl = "http://127.0.0.2:" + FreePorts.drawOne();
        }

        for (EtcdProcess member : List.of(m1, m2, m3)) {
            CommandResult.run(
                            Launcher.path(),
                            folder,
                            "recover",
                            "set-addresses",
                            peerUrls(),
                            "--data-dir",
                            member.directory.toString())
                    .expect(0, "set-addresses");
        }

        serve(m1, m2, m3);
        assertThat(m1.etcdctl("get key --print-value-only")).isEqualTo("value\n");
        assertThat(m2.etcdctl("member list")).contains(m1.peerUrl, m2.peerUrl, m3.peerUrl);
    }

    @Test
    void newTokenFoundsAnotherClusterHostByHost() throws Exception {
        serve(m1, m2, m3);
        m1.etcdctl("put old value");
        for (EtcdProcess member : List.of(m1, m2, m3)) {
            member.stop();
            FileTrees.delete(member.directory);
            member.start("--initial-cluster=" + peerUrls(), "--initial-cluster-token=second");
            member.awaitOutput(member.name + " started");
        }
        m3.awaitReady();
        m1.awaitReady();
        m1.etcdctl("put new value");
        assertThat(m3.etcdctl("get a z")).contains("new").doesNotContain("old");
    }

    @Test
    void memberWithoutItsDataDoesNotFoundAgainAndCanBeAddedAgain() throws Exception {
        serve(m1, m2, m3);
        m1.etcdctl("put key value");
        Waiting.until("the list of peers", EtcdProcess.LIMIT, () -> Files.exists(m3.directory.resolve("peers")));
        String id = m1.etcdctl("member list")
                .lines()
                .filter(line -> line.contains(" m3,"))
                .findFirst()
                .orElseThrow()
                .split(",", -1)[0];
        for (EtcdProcess member : List.of(m1, m2, m3)) {
            member.stop();
        }
        for (String file : List.of("db", "raft", "identity")) {
            FileTrees.delete(m3.directory.resolve(file));
        }
        start(m3);
        assertThat(m3.awaitExit()).isOne();
        assertThat(m3.output()).contains("has lost its data", "etcdctl member remove");
        // With only itself in its flags, as kubeadm's first member has, a restoring node would wait for this target.
        m3.environment.put(
                "NODE_AGENT_BACKUP_CONTINUOUS_TARGET",
                folder.resolve("unmounted").toString());
        assertThat(m3.start().awaitExit()).isOne();
        m3.environment.remove("NODE_AGENT_BACKUP_CONTINUOUS_TARGET");

        serve(m1, m2);
        m1.etcdctl("member remove " + id);
        m1.etcdctl("member add m3 --peer-urls=" + m3.peerUrl);
        serve(m3);
        assertThat(m3.etcdctl("get key")).contains("value");
    }
}
