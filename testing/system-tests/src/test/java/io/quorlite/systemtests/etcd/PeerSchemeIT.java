package io.quorlite.systemtests.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves the peers of a running cluster from http to https by etcd's procedure. */
@RealTime
class PeerSchemeIT {
    @TempDir
    Path folder;

    @Test
    void keepsTheQuorumAtEveryStep() throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        try (EtcdProcess first = new EtcdProcess(folder, "m1");
                EtcdProcess second = new EtcdProcess(folder, "m2");
                EtcdProcess third = new EtcdProcess(folder, "m3")) {
            List<EtcdProcess> members = List.of(first, second, third);
            String cluster = members.stream()
                    .map(member -> member.name + "=" + member.peerUrl)
                    .collect(Collectors.joining(",", "--initial-cluster=", ""));
            for (EtcdProcess member : members) {
                member.start(cluster, "--peer-auto-tls");
            }
            for (EtcdProcess member : members) {
                member.awaitReady();
            }

            for (EtcdProcess moved : members) {
                EtcdProcess other = members.get((members.indexOf(moved) + 1) % members.size());
                String line = other.etcdctl("member list")
                        .lines()
                        .filter(each -> each.contains(moved.peerUrl))
                        .findFirst()
                        .orElseThrow();
                moved.peerUrl = moved.peerUrl.replace("http:", "https:");
                other.etcdctl(
                        "member update " + line.substring(0, line.indexOf(',')) + " --peer-urls=" + moved.peerUrl);
                moved.stop();
                other.etcdctl("put moved " + moved.name);
                moved.start(cluster, "--peer-auto-tls").awaitReady();

                assertThat(moved.etcdctl("get moved --print-value-only").strip())
                        .isEqualTo(moved.name);
                assertThat(moved.etcdctl("member list")).contains(first.peerUrl, second.peerUrl, third.peerUrl);
                assertThat(moved.agent(0, "status").contains("without TLS")).isEqualTo(moved != third);
            }
        }
    }
}
