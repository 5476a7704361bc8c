package io.quorlite.systemtests.kubernetes;

import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Diagnostics;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.opentest4j.TestAbortedException;

/**
 * A test base with two API servers on one Quorlite cluster, shared by all tests of a class. They connect through the
 * Unix socket of a single node, or over TLS with the nodes' client certificate. The first has default settings. The
 * second has no watch cache, so the store serves each list and watch. Failures leave logs below
 * {@code target/evidence}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OnCluster implements ObjectScenarios, ListScenarios {
    private final int nodes;
    private AgentCluster cluster;
    private ControlPlane plane;

    @RegisterExtension
    final InvocationInterceptor evidence = new InvocationInterceptor() {
        @Override
        public void interceptTestMethod(
                Invocation<Void> invocation, ReflectiveInvocationContext<Method> test, ExtensionContext context)
                throws Throwable {
            try {
                invocation.proceed();
            } catch (TestAbortedException skipped) {
                throw skipped;
            } catch (Throwable failure) {
                failure.addSuppressed(new Exception("see " + Diagnostics.save(cluster)));
                throw failure;
            }
        }
    };

    OnCluster(int nodes) {
        this.nodes = nodes;
    }

    @BeforeAll
    void start() throws Exception {
        KubePrograms.require("kube-apiserver");
        cluster = AgentCluster.of(nodes);
        plane = ControlPlane.create(cluster.folder(), storeOptions(cluster.nodes()));
        Diagnostics.saveOnFailure(cluster, () -> {
            plane.start(EVENTS);
            plane.start(EVENTS, "--watch-cache=false");
        });
    }

    private static List<String> storeOptions(List<AgentNode> nodes) {
        AgentNode first = nodes.get(0);
        if (nodes.size() == 1) {
            return List.of("--etcd-servers=unix://" + first.directory().resolve("run/etcd.sock"));
        }
        return List.of(
                "--etcd-servers=" + nodes.stream().map(AgentNode::url).collect(Collectors.joining(",")),
                "--etcd-cafile=" + first.pki("ca.crt"),
                "--etcd-certfile=" + first.pki("client.crt"),
                "--etcd-keyfile=" + first.pki("client.key"));
    }

    @AfterAll
    void end() throws Exception {
        if (plane != null) {
            plane.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    AgentCluster cluster() {
        return cluster;
    }

    @Override
    public ControlPlane plane() {
        return plane;
    }

    @Override
    public List<String> stored(String prefix) throws Exception {
        return cluster.node(1)
                .ok("kv", "list", prefix, "-o", "quiet")
                .out()
                .lines()
                .toList();
    }
}
