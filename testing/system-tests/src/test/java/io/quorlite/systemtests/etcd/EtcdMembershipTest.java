package io.quorlite.systemtests.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.faults.Waiting;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the membership of members that run as the {@code etcd} command, by etcd's procedures. */
@Full
@RealTime
class EtcdMembershipTest {
    @TempDir
    Path folder;

    @BeforeEach
    void requireEtcd() {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
    }

    private static String initialCluster(EtcdProcess one, EtcdProcess other) {
        return "--initial-cluster=" + one.name + "=" + one.peerUrl + "," + other.name + "=" + other.peerUrl;
    }

    private static String id(EtcdProcess asked, EtcdProcess member) throws Exception {
        return asked.etcdctl("member list")
                .lines()
                .filter(line -> line.contains(member.peerUrl))
                .map(line -> line.substring(0, line.indexOf(',')))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void staticClusterMovesAMemberRefusesAWipedOneAndRecovers() throws Exception {
        try (EtcdProcess first = new EtcdProcess(folder, "m1");
                EtcdProcess second = new EtcdProcess(folder, "m2")) {
            first.start(initialCluster(first, second));
            second.start(initialCluster(first, second)).awaitReady();
            first.awaitReady();
            second.etcdctl("put key value");

            // A member at an address that the cluster has not confirmed may be a copy.
            String confirmedUrl = second.peerUrl;
            second.stop();
            second.peerUrl = "http://127.0.0.1:" + FreePorts.drawOne();
            second.start(initialCluster(first, second));
            first.awaitOutput("from an address that the cluster has not confirmed");
            second.stop();
            second.peerUrl = confirmedUrl;
            second.start(initialCluster(first, second)).awaitReady();

            // The member restarts with its old advertise flag, which must not undo the update.
            String oldUrl = second.peerUrl;
            String id = id(first, second);
            second.peerUrl = "http://127.0.0.1:" + FreePorts.drawOne();
            first.etcdctl("member update " + id + " --peer-urls=" + second.peerUrl);
            second.stop();
            second.start(
                            "--initial-advertise-peer-urls=" + oldUrl,
                            "--initial-cluster=unused=" + oldUrl,
                            "--name=renamed")
                    .awaitReady();
            assertThat(second.etcdctl("member list")).contains(id + ", started, renamed, " + second.peerUrl);

            second.stop();
            Path old = Files.move(second.directory, folder.resolve("old"));
            second.start(initialCluster(first, second), "--initial-cluster-state=existing");
            assertThat(second.awaitExit()).isEqualTo(1);
            assertThat(second.output()).contains("member " + id + " has already been bootstrapped");

            first.stop();
            first.start("--force-new-cluster").awaitReady();
            assertThat(first.etcdctl("member list").lines()).hasSize(1);
            assertThat(first.etcdctl("get key --print-value-only")).isEqualTo("value\n");

            first.etcdctl("member add m2 --peer-urls=" + second.peerUrl);
            first.etcdctl("member add m3 --learner --peer-urls=http://127.0.0.1:1");
            assertThatIOException()
                    .isThrownBy(() -> first.etcdctl("member add m4 --learner --peer-urls=http://127.0.0.1:2"))
                    .withMessageContaining("too many learner members");
            // A runbook wipes only 'member', and a StatefulSet passes the state 'new' again.
            FileTrees.delete(second.directory);
            FileTrees.delete(Files.move(old, second.directory).resolve("member"));
            second.start(initialCluster(first, second)).awaitReady();
            assertThat(second.output()).contains("its data was moved to " + second.directory.resolve("old-"));
            assertThat(second.etcdctl("member list")).contains(second.clientUrl() + ", false");
            assertThat(second.etcdctl("get key --print-value-only")).isEqualTo("value\n");
        }
    }

    @Test
    void leftoverForceFlagIsIgnoredUntilOneStartWithoutIt() throws Exception {
        String force = "--force-new-cluster";
        try (EtcdProcess first = new EtcdProcess(folder, "m1");
                EtcdProcess second = new EtcdProcess(folder, "m2")) {
            first.start(force).awaitReady();
            first.etcdctl("member add m2 --peer-urls=" + second.peerUrl);
            second.start(initialCluster(first, second), "--initial-cluster-state=existing")
                    .awaitReady();

            first.stop();
            first.start(force).awaitReady();
            assertThat(first.etcdctl("member list").lines()).hasSize(2);
            assertThat(first.output()).contains("ignoring " + force);

            first.stop();
            // A release that does not know the marker leaves it behind when it forces a cluster.
            Files.writeString(first.directory.resolve("raft/force-flag-allowed"), "cdf818194e3a8c32");
            first.start(force).awaitReady();
            assertThat(first.etcdctl("member list").lines()).hasSize(2);

            first.stop();
            first.start().awaitReady();
            second.kill();
            first.kill();
            first.start(force).awaitReady();
            assertThat(first.etcdctl("member list").lines()).hasSize(1);
        }
    }

    @Test
    void forceFlagLeftOverFromEtcdDoesNotSplitTheClusterAtItsTakeover() throws Exception {
        String force = "--force-new-cluster";
        try (EtcdProcess first = new EtcdProcess(folder, "m1").asRealEtcd(true);
                EtcdProcess second = new EtcdProcess(folder, "m2").asRealEtcd(true)) {
            first.start(force, "--initial-cluster=m1=" + first.peerUrl).awaitReady();
            first.etcdctl("member add m2 --peer-urls=" + second.peerUrl);
            second.start(initialCluster(first, second), "--initial-cluster-state=existing")
                    .awaitReady();
            second.etcdctl("put key value");
            second.stop();
            first.stop();

            first.asRealEtcd(false).start(force);
            second.asRealEtcd(false).start();
            first.awaitReady();

            assertThat(first.etcdctl("member list").lines()).hasSize(2);
            assertThat(first.output()).contains("ignoring " + force);
            second.awaitReady();
            assertThat(second.etcdctl("get key")).contains("value");
        }
    }

    @Test
    void commandsForTokensAndCertificatesAdviseEtcdsProcedures() throws Exception {
        try (EtcdProcess member = new EtcdProcess(folder, "m1")) {
            member.start().awaitReady();

            assertThat(member.agent(2, "add-node"))
                    .contains("etcdctl member add")
                    .doesNotContain(" init");
            assertThat(member.agent(2, "certs status")).contains("your own CA").doesNotContain(" init");
            assertThat(member.agent(2, "certs renew")).contains("your own CA");
        }
    }

    @Test
    void refusesToShareAClusterWithEtcd() throws Exception {
        try (EtcdProcess etcd = new EtcdProcess(folder, "etcd");
                EtcdProcess quorlite = new EtcdProcess(folder, "quorlite")) {
            etcd.asRealEtcd(true);
            etcd.start("--initial-cluster=etcd=" + etcd.peerUrl).awaitReady();
            etcd.etcdctl("member add quorlite --learner --peer-urls=" + quorlite.peerUrl);

            quorlite.start(initialCluster(etcd, quorlite), "--initial-cluster-state=existing");
            assertThat(quorlite.awaitExit()).isEqualTo(1);
            assertThat(quorlite.output()).contains("runs etcd, and Quorlite cannot share a cluster");

            quorlite.start();
            Waiting.until(
                    "a warning about the etcd member",
                    EtcdProcess.LIMIT,
                    () -> quorlite.output().contains("rejected an etcd member"));
        }
    }
}
