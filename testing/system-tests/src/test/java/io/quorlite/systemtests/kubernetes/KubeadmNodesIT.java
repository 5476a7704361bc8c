package io.quorlite.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Builds a control plane with the real kubeadm. The test plays the kubelet: it runs the command of each static pod
 * unchanged, calls the pod's probes, and creates its mirror pod.
 */
@RealTime
class KubeadmNodesIT {
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final String ADMIN_CONF = "/etc/kubernetes/admin.conf";
    private static final String MANIFESTS = "/etc/kubernetes/manifests/";

    @TempDir
    Path folder;

    @Test
    void kubeadmFoundsAndGrowsAClusterAndAMemberLeaves() throws Exception {
        KubePrograms.require("kubeadm");
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        ControlPlaneHost.requireNamespaces();
        try (ControlPlaneHost first = ControlPlaneHost.create(folder, 1);
                ControlPlaneHost second = ControlPlaneHost.create(folder, 2);
                ControlPlaneHost third = ControlPlaneHost.create(folder, 3)) {
            first.createNetwork();
            init(first);
            kubectl(first, "create", "configmap", "before", "--from-literal=text=kept")
                    .expect(0, "create");

            Process leaving = join(second, first);
            join(third, first);
            List<String> members = etcdctl(third, "member", "list").lines().toList();
            assertThat(members).hasSize(3).allMatch(line -> line.contains(", started, cp") && line.endsWith(", false"));
            assertThat(third.run(List.of("node-agent", "status", "--wait=ha", "--data-dir=" + third.inside("etcd")))
                            .expect(0, "status")
                            .out())
                    .doesNotContain("unknown");

            // kubeadm reset finds the member by its peer URL, and removes it
            String member = members.stream()
                    .filter(line -> line.contains("https://" + second.address() + ":2380"))
                    .findFirst()
                    .orElseThrow();
            etcdctl(second, "member", "remove", member.substring(0, member.indexOf(',')));
            assertThat(leaving.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(leaving.exitValue()).isZero();

            kubectl(first, "create", "configmap", "after").expect(0, "create");
            assertThat(etcdctl(third, "member", "list").lines()).hasSize(2);
            assertThat(etcdctl(third, "get", "--prefix", "--keys-only", "/registry/configmaps/default/"))
                    .contains("default/before", "default/after");
        }
    }

    private static void init(ControlPlaneHost host) throws Exception {
        String version =
                host.run(List.of("kubeadm", "version", "-o", "short")).out().strip();
        Files.writeString(host.outside("/kubeadm.yaml"), """
                apiVersion: kubeadm.k8s.io/v1beta4
                kind: InitConfiguration
                localAPIEndpoint: {advertiseAddress: %1$s}
                nodeRegistration: {name: %2$s, criSocket: "unix:///none.sock"}
                ---
                apiVersion: kubeadm.k8s.io/v1beta4
                kind: ClusterConfiguration
                kubernetesVersion: %3$s
                controlPlaneEndpoint: %1$s:6443
                certificatesDir: %4$s
                etcd: {local: {dataDir: %5$s}}
                """.formatted(
                        host.address(), host.name(), version, host.inside("pki"), host.inside("etcd")));
        for (String phase : List.of("certs all", "etcd local", "kubeconfig super-admin", "control-plane apiserver")) {
            host.kubeadm("init phase " + phase);
        }
        Files.copy(host.outside("/etc/kubernetes/super-admin.conf"), host.outside(ADMIN_CONF));
        runPod(host, "etcd");
        awaitProbes(host);
        runPod(host, "kube-apiserver");
        Waiting.until(
                "the API server",
                LIMIT,
                () -> kubectl(host, "get", "--raw=/readyz").exitCode() == 0);
        createMirrorPod(host, host);
        host.kubeadm("init phase upload-config all");
        host.kubeadm("init phase bootstrap-token");
    }

    /**
     * Runs kubeadm's join phase, which adds a learner, writes its manifest and promotes it. Returns the etcd process.
     */
    private static Process join(ControlPlaneHost host, ControlPlaneHost first) throws Exception {
        host.connectTo(first);
        Files.writeString(host.outside("/kubeadm.yaml"), """
                apiVersion: kubeadm.k8s.io/v1beta4
                kind: JoinConfiguration
                controlPlane: {localAPIEndpoint: {advertiseAddress: %s}}
                discovery: {file: {kubeConfigPath: %s}}
                nodeRegistration: {name: %s, criSocket: "unix:///none.sock"}
                """.formatted(host.address(), ADMIN_CONF, host.name()));
        List<Object> shared = new ArrayList<>(List.of(ADMIN_CONF));
        for (String name : "ca.crt ca.key sa.key sa.pub front-proxy-ca.crt front-proxy-ca.key etcd/ca.crt etcd/ca.key"
                .split(" ")) {
            shared.add(host.inside("pki/" + name));
        }
        for (Object path : shared) {
            Files.createDirectories(host.outside(path).getParent());
            Files.copy(first.outside(path), host.outside(path));
        }
        host.kubeadm("join phase control-plane-prepare certs");

        Process kubeadm = host.startKubeadm("join phase etcd-join");
        Waiting.until(
                "etcd's manifest on " + host.name(),
                LIMIT,
                () -> Files.readString(host.outside(MANIFESTS + "etcd.yaml")).contains("status:"));
        assertThat(command(host, "etcd")).contains("--initial-cluster-state=existing");
        Process etcd = runPod(host, "etcd");
        host.requireSuccess(kubeadm, "kubeadm join");
        awaitProbes(host);
        createMirrorPod(host, first);
        return etcd;
    }

    private static Process runPod(ControlPlaneHost host, String name) throws IOException {
        return host.start(name, command(host, name));
    }

    private static List<String> command(ControlPlaneHost host, String name) throws IOException {
        return container(host, name).getAsJsonArray("command").asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    private static void awaitProbes(ControlPlaneHost host) throws Exception {
        JsonObject container = container(host, "etcd");
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            JsonObject get = container.getAsJsonObject(probe).getAsJsonObject("httpGet");
            JsonElement port = get.getAsJsonPrimitive("port").isNumber()
                    ? get.get("port")
                    : container.getAsJsonArray("ports").get(0).getAsJsonObject().get("containerPort");
            String url =
                    get.get("scheme").getAsString() + "://" + get.get("host").getAsString() + ":" + port.getAsInt()
                            + get.get("path").getAsString();
            Waiting.until(
                    probe + " on " + host.name(),
                    LIMIT,
                    () -> host.run(List.of("curl", "-fs", url)).exitCode() == 0);
        }
    }

    /** Creates the pod from whose annotation kubeadm learns a member's client URL. */
    private static void createMirrorPod(ControlPlaneHost host, ControlPlaneHost first) throws Exception {
        JsonObject pod = manifest(host, "etcd");
        pod.getAsJsonObject("metadata").addProperty("name", "etcd-" + host.name());
        pod.getAsJsonObject("metadata").getAsJsonObject("annotations").addProperty("kubernetes.io/config.mirror", "1");
        pod.getAsJsonObject("spec").addProperty("nodeName", host.name());
        Path file = Files.writeString(host.outside("/mirror-pod.json"), pod.toString());
        Waiting.until(
                "a mirror pod",
                LIMIT,
                () -> kubectl(first, "apply", "-f", file.toString()).exitCode() == 0);
    }

    private static JsonObject container(ControlPlaneHost host, String name) throws IOException {
        return manifest(host, name)
                .getAsJsonObject("spec")
                .getAsJsonArray("containers")
                .get(0)
                .getAsJsonObject();
    }

    private static JsonObject manifest(ControlPlaneHost host, String name) throws IOException {
        String yaml = Files.readString(host.outside(MANIFESTS + name + ".yaml"));
        return new Gson()
                .toJsonTree(new Load(LoadSettings.builder().build()).loadFromString(yaml))
                .getAsJsonObject();
    }

    private static CommandResult kubectl(ControlPlaneHost host, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "kubectl", "--kubeconfig=" + host.outside(ADMIN_CONF), "--cache-dir=" + host.inside("kubectl")));
        command.addAll(List.of(arguments));
        return host.run(command);
    }

    private static String etcdctl(ControlPlaneHost host, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                RealEtcd.binDirectory()
                        .orElseThrow()
                        .resolve("etcdctl")
                        .toAbsolutePath()
                        .toString(),
                "--endpoints=https://127.0.0.1:2379",
                "--dial-timeout=30s",
                "--command-timeout=30s",
                "--cacert=" + host.inside("pki/etcd/ca.crt"),
                "--cert=" + host.inside("pki/etcd/healthcheck-client.crt"),
                "--key=" + host.inside("pki/etcd/healthcheck-client.key")));
        command.addAll(List.of(arguments));
        return host.run(command).expect(0, String.join(" ", arguments)).out();
    }
}
