package io.quorlite.systemtests.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.RunningCommand;
import io.quorlite.faults.Waiting;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.systemtests.fixture.LauncherCopy;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Cuts the power during and just after commands that replace a node's files. The node is on a real ext4, and continues
 * from a copy of the blocks that had reached its device. Needs root.
 */
@SafetyVerdict
class PowerCutIT {
    private static final int CUTS = 6;
    private static final long COMMAND_SECONDS = 120;

    enum Operation {
        RESTORE,
        RESTORE_ON_FRESH_HOST,
        FORCE_SINGLE,
        SALVAGE,
        ROTATE_CA,
        UPGRADE
    }

    @TempDir
    Path host;

    @ParameterizedTest
    @EnumSource
    void nodeStartsWithItsDataAndSettings(Operation operation) throws Exception {
        try (AgentCluster cluster = AgentCluster.create()) {
            assumeTrue(
                    shell("truncate -s 1G disk && mkfs.ext4 -q disk && " + mount(cluster)),
                    "cannot mount a loop device");
            try {
                AgentNode node = cluster.node(1);
                node.init();
                node.ok("config", "set", "storage.quotaBytes=77MiB");
                EtcdClients.put(node.channel(), "key", "value");
                node.ok("sql", "--create", "shop", "-c", "CREATE TABLE t AS SELECT 'value'");
                node.ok("backup", "create", "-f", host.resolve("backup.db").toString());
                Path next = LauncherCopy.create(cluster, "next");
                node.ok("stop");
                if (operation == Operation.RESTORE_ON_FRESH_HOST) {
                    FileTrees.delete(node.directory());
                }
                assertThat(shell("sync -f " + cluster.folder() + " && cp disk before"))
                        .isTrue();

                RunningCommand whole = begin(operation, node, next);
                long begunNanos = System.nanoTime();
                whole.await(COMMAND_SECONDS).expect(0, operation.name());
                long nanos = System.nanoTime() - begunNanos;
                boot(cluster, "disk");
                assertServes(node);
                Random random = new Random(Seeds.first());
                for (int cut = 0; cut < CUTS; cut++) {
                    boot(cluster, "before");
                    RunningCommand command = begin(operation, node, next);
                    TimeUnit.NANOSECONDS.sleep((long) (nanos * (cut + random.nextDouble()) / CUTS));
                    command.killAll();
                    boot(cluster, "disk");
                    if (operation == Operation.RESTORE_ON_FRESH_HOST
                            && Stream.of("identity", "config.yaml", ".moving")
                                    .noneMatch(name ->
                                            Files.exists(node.directory().resolve(name)))) {
                        begin(operation, node, next).await(COMMAND_SECONDS).expect(0, "the repeated restore");
                        node.ok("stop");
                    }
                    assertServes(node);
                }
            } finally {
                cluster.killAll();
                shell("umount -l " + cluster.folder());
            }
        }
    }

    private RunningCommand begin(Operation operation, AgentNode node, Path next) throws Exception {
        String backup = host.resolve("backup.db").toString();
        if (operation == Operation.ROTATE_CA || operation == Operation.UPGRADE) {
            node.ok("start");
        }
        return switch (operation) {
            case RESTORE -> node.begin("restore", backup, "--yes");
            case RESTORE_ON_FRESH_HOST ->
                node.begin("restore", backup, "--name", node.name(), "--advertise", node.address());
            case FORCE_SINGLE -> node.begin("recover", "force-single", "--i-accept-data-loss");
            case SALVAGE -> node.begin("recover", "salvage");
            case ROTATE_CA -> node.begin("certs", "rotate-ca", "--yes");
            case UPGRADE -> node.begin(next, "upgrade", "run");
        };
    }

    private static void assertServes(AgentNode node) throws Exception {
        node.ok("start");
        Waiting.until("the key over TLS", EveryFeature.LIMIT, () -> {
            node.forgetChannel();
            return node.stored().containsKey("key");
        });
        assertThat(node.ok("sql", "shop", "-c", "SELECT * FROM t").out()).contains("value");
        assertThat(node.ok("config", "show").out()).contains("77MiB");
    }

    /** Kills all processes, discards the page cache's changes, and mounts a copy of {@code image}. */
    private void boot(AgentCluster cluster, String image) throws Exception {
        cluster.killAll();
        assertThat(shell("cp " + image + " after && umount -l " + cluster.folder() + " && mv after disk && "
                        + mount(cluster)))
                .isTrue();
    }

    /** Returns a mount command without periodic journal commits, which would hide a missing sync. */
    private static String mount(AgentCluster cluster) {
        return "mount -o loop,commit=600,noauto_da_alloc disk " + cluster.folder();
    }

    private boolean shell(String line) throws Exception {
        Process shell = new ProcessBuilder("sh", "-c", line)
                .directory(host.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return shell.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS) && shell.exitValue() == 0;
    }
}
