package io.quorlite.systemtests.kubernetes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scenarios on a real etcd as a control: a failure here is not caused by Quorlite. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@RealTime
@SafetyVerdict
class EtcdControlIT implements ObjectScenarios, ListScenarios {
    private RealEtcd etcd;
    private ControlPlane plane;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        KubePrograms.require("kube-apiserver");
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        etcd = RealEtcd.start(folder.resolve("etcd"));
        plane = ControlPlane.create(folder, List.of("--etcd-servers=http://127.0.0.1:" + etcd.port()));
        plane.start(EVENTS);
        plane.start(EVENTS, "--watch-cache=false");
    }

    @AfterAll
    void end() throws Exception {
        if (plane != null) {
            plane.close();
        }
        if (etcd != null) {
            etcd.close();
        }
    }

    @Override
    public ControlPlane plane() {
        return plane;
    }

    @Override
    public List<String> stored(String prefix) throws Exception {
        String endpoint = "--endpoints=127.0.0.1:" + etcd.port();
        return RealEtcd.run("etcdctl", endpoint, "get", "--prefix", "--keys-only", prefix)
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
    }
}
