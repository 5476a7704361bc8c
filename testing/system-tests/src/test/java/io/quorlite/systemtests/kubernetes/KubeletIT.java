package io.quorlite.systemtests.kubernetes;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.s3.S3Server;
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
    private static final String CHART = ROOT.resolve("dist/helm/quorlite").toString();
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
            awaitEveryResource(host);

            // kubeadm's own configuration still names etcd, so the upgrade starts etcd again.
            assertThat(host.attempt(UPGRADE).all())
                    .as("the upgrade to etcd's image")
                    .contains("rolled");
            awaitEveryResource(host);
            host.await("kubectl get configmap before after && kubectl create configmap after-rollback");

            host.run("kubectl -n kube-system get configmap kubeadm-config -o yaml"
                    + " | sed '/local:/,/imageTag/s|localhost/k8s|localhost/quorlite|' | kubectl replace -f -");
            host.run(UPGRADE);
            host.await("kubectl get configmap before after after-rollback");
            assertThat(host.run("cat " + MANIFEST)).contains(image);
            host.await("kubectl -n kube-system exec etcd-host1 -- node-agent status | grep healthy");
        }
    }

    /** The apiserver has one etcd connection per resource, and each reconnects after its own backoff. */
    private static void awaitEveryResource(KubeletHost host) throws Exception {
        host.await("kubectl get -A --request-timeout=5s $(kubectl api-resources --verbs=list -o name | paste -sd,)"
                + " && kubectl get --raw /livez");
    }

    @Test
    void chartHealsAndScalesWithoutLosingWrites() throws Exception {
        try (KubeletHost host = KubeletHost.boot(state)) {
            host.init("localhost/quorlite 3.7.0-0");
            host.run("add_volumes 5; make_certificate db");
            String notes = host.run(
                    "helm install db " + CHART + " --wait --set tls.secretName=db-tls,resources.requests.cpu=50m"
                            + ",resources.requests.memory=384Mi,resources.limits.memory=384Mi");
            assertThat(notes).contains("quorlite-client", "network plugin");
            assertThat(host.run(
                                    "kubectl get networkpolicy db -o jsonpath='{range .spec.ingress[*]}{.ports[*].port} {.from}{\"\\n\"}{end}'")
                            .lines())
                    .filteredOn(rule -> rule.contains("2379"))
                    .hasSize(2)
                    .allMatch(rule -> rule.contains("matchLabels"));
            assertThat(host.attempt("helm upgrade db " + CHART + " --set replicas=3")
                            .err())
                    .contains("cannot switch TLS on or off");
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

    @Test
    void chartComesBackFromItsBackupAfterTheLossOfAllVolumes() throws Exception {
        assumeTrue(S3Server.program().isPresent(), S3Server.MISSING);
        try (KubeletHost host = KubeletHost.boot(state)) {
            host.init("");
            host.run("add_volumes 6; make_certificate db; serve_s3 '"
                    + S3Server.program().orElseThrow() + "'");
            assertThat(host.attempt("helm template db " + CHART + " --set backup.taget=s3://backups/db")
                            .err())
                    .contains("taget");
            host.run(
                    "helm install shop " + CHART
                            + " --wait --set replicas=1,tls.secretName=db-tls,resources.requests.cpu=50m,resources.requests.memory=384Mi"
                            + ",fullnameOverride=db,serviceAccount.create=true,podAnnotations.team=shop,openShift=true,podSecurityContext.runAsUser=1000770000,podSecurityContext.fsGroup=1000770000"
                            + ",backup.target=s3://backups/db,backup.endpoint=http://10.53.0.1:8333,backup.credentialsSecret=s3,backup.passphraseSecret=s3");
            host.run("helm upgrade shop " + CHART + " --reuse-values --wait --set replicas=3");
            awaitVoters(host, 3);

            host.run("helm rollback shop 1");
            host.await("kubectl logs db-0 | grep 'Scale back up to 3 replicas'");
            host.run("helm rollback shop 2 --wait");
            awaitVoters(host, 3);

            host.run("""
                    kubectl exec db-1 -- sh -ec 'etcdctl put /orders/1 real; etcdctl user add root:secret; etcdctl auth enable
                      node-agent quota set /orders/ --keys 77; node-agent backup drill
                      node-agent backup create -f s3://backups/one.db.zst; node-agent restore s3://backups/one.db.zst --dry-run'
                    kubectl delete pvc --all --wait=false
                    kubectl scale statefulset db --replicas=0
                    kubectl wait pvc --all --for=delete --timeout=180s
                    kubectl scale statefulset db --replicas=3
                    """);

            host.await("member db-2 --user root:secret get /orders/1 | grep real");
            assertThat(host.run("kubectl logs db-0")).contains("restores the backup in s3://backups/db");
            assertThat(host.attempt("member db-2 put /anonymous 1").all()).contains("permission denied");
            assertThat(host.run("kubectl exec db-2 -- node-agent quota list")).contains("/orders/", "77");
            host.run("kubectl exec db-2 -- node-agent backup drill");
        }
    }

    private static void awaitMoreWrites(KubeletHost host) throws Exception {
        host.await("test $(wc -l <acknowledged) -ge " + (Long.parseLong(host.run("wc -l <acknowledged")) + 15));
    }

    /**
     * Waits until the cluster has exactly this number of members, all of them running voters. Returns their IDs by
     * name.
     */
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
