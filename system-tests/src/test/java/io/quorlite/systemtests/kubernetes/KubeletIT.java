package io.quorlite.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the container image under a real kubelet: as kubeadm's static pod, and with the Helm chart. */
@RealTime
@SafetyVerdict
@Isolated
class KubeletIT {
    private static final String MANIFEST = "/etc/kubernetes/manifests/etcd.yaml";
    private static final String CHART =
            KubeletHost.ROOT.resolve("dist/helm/quorlite").toString();
    private static final String UPGRADE = """
            cat >upgrade.yaml <<END
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: UpgradeConfiguration
            timeouts: {upgradeManifests: 60s}
            apply:
              kubernetesVersion: $(kubeadm version -o short)
              forceUpgrade: true
              imagePullPolicy: Never
              ignorePreflightErrors: [all]
              skipPhases: [addon]
            END
            kubeadm upgrade apply --config upgrade.yaml
            """;

    @TempDir
    Path state;

    @Test
    void kubeadmUpgradeAfterATakeoverLosesNothing() throws Exception {
        try (KubeletHost host = KubeletHost.boot(state)) {
            host.init("");
            host.run("kubectl create configmap before");
            // With etcd's own tag, kubeadm does not skip the static pod as being newer than the one that it wants.
            String image = host.run("sed -n 's|.*image: localhost/k8s/|localhost/quorlite/|p' " + MANIFEST);
            host.run("ctr --namespace k8s.io images tag localhost/quorlite/etcd:3.7.0-0 " + image);
            host.run("""
                    ctr --namespace k8s.io run --rm --net-host \\
                      --mount type=bind,src=/var/lib/etcd,dst=/var/lib/etcd,options=rbind \\
                      --mount type=bind,src=/etc/kubernetes/pki/etcd,dst=/etc/kubernetes/pki/etcd,options=rbind:ro \\
                      %s check $(tr '\\0' ' ' </proc/$(pidof etcd)/cmdline) --quorlite-check
                    """.formatted(image));

            host.run("sed -i 's|image: .*|image: " + image + "|' " + MANIFEST);
            host.await("test -e /var/lib/etcd/etcd-command && kubectl create configmap after");

            // kubeadm's own configuration still names etcd, so the upgrade starts etcd again.
            assertThat(host.attempt(UPGRADE).all())
                    .as("the upgrade to etcd's image")
                    .contains("rolled");
            host.await("kubectl get configmap before after && kubectl create configmap after-rollback");

            host.run("kubectl -n kube-system get configmap kubeadm-config -o yaml"
                    + " | sed '/local:/,/imageTag/s|localhost/k8s|localhost/quorlite|' | kubectl replace -f -");
            host.run(UPGRADE);
            host.await("kubectl get configmap before after after-rollback");
            assertThat(host.run("cat " + MANIFEST)).contains(image);
            host.await("kubectl -n kube-system exec etcd-host1 -- node-agent status | grep healthy");
        }
    }

    @Test
    void chartHealsAndScalesWithoutLosingWrites() throws Exception {
        try (KubeletHost host = KubeletHost.boot(state)) {
            host.init("localhost/quorlite 3.7.0-0");
            host.run("add_volumes 5; make_certificate db");
            host.run("helm install db " + CHART + " --wait --set tls.secretName=db-tls,resources.requests.cpu=50m"
                    + ",resources.requests.memory=384Mi,resources.limits.memory=384Mi");
            host.run("touch acknowledged; (write_steadily db; touch stopped) >/dev/null 2>&1 </dev/null &");
            awaitMoreWrites(host);
            Map<String, String> founders = awaitVoters(host, 3);

            host.run("wipe db-0");
            host.await("member db-1 member list | grep ', started, db-0, .*false' | grep -v " + founders.get("db-0"));
            awaitMoreWrites(host);

            host.run("helm upgrade db " + CHART + " --reuse-values --wait --set replicas=5");
            awaitVoters(host, 5);
            assertThat(host.attempt("helm upgrade db " + CHART + " --reuse-values --set replicas=2")
                            .err())
                    .contains("no quorum");
            host.run("helm upgrade db " + CHART + " --reuse-values --set replicas=3");
            assertThat(awaitVoters(host, 3))
                    .containsEntry("db-1", founders.get("db-1"))
                    .containsEntry("db-2", founders.get("db-2"));
            awaitMoreWrites(host);
            host.run("touch stop");
            host.await("test -e stopped");
            assertHasAllWrites(host, "db-0", "db-1", "db-2");

            host.run("wipe db-0 db-1");
            host.await(
                    "kubectl logs db-0 | grep 'has data, but no quorum' && kubectl logs db-1 | grep 'waiting to join'");
            assertThat(host.attempt("kubectl exec db-0 -- sh -c 'test -e data/identity'")
                            .exitCode())
                    .isOne();

            host.run("kubectl exec db-2 -- sh -c ': >data/force-new-cluster'; kubectl delete pod db-2");
            awaitVoters(host, 3);
            assertHasAllWrites(host, "db-0");
        }
    }

    private static void awaitMoreWrites(KubeletHost host) throws Exception {
        host.await("test $(wc -l <acknowledged) -ge " + (Long.parseLong(host.run("wc -l <acknowledged")) + 15));
    }

    /** Waits until the cluster has exactly this number of members, all of them running voters. Returns their IDs by name. */
    private static Map<String, String> awaitVoters(KubeletHost host, int count) throws Exception {
        host.await("member db-1 member list >members; test $(wc -l <members) = " + count
                + " && test $(grep -c ', started, db-.*, false' members) = " + count);
        return host.run("cat members")
                .lines()
                .map(line -> line.split(", ", -1))
                .collect(Collectors.toMap(fields -> fields[2], fields -> fields[0]));
    }

    private static void assertHasAllWrites(KubeletHost host, String... pods) throws Exception {
        List<String> acknowledged = host.run("cat acknowledged").lines().toList();
        for (String pod : pods) {
            host.await("member " + pod + " get --prefix --keys-only load/ >keys");
            assertThat(host.run("cat keys").lines()).as(pod).containsAll(acknowledged);
        }
    }
}
