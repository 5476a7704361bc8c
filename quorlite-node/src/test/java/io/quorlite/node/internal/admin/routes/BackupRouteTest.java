package io.quorlite.node.internal.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.node.internal.admin.server.AdminCaller;
import io.quorlite.node.internal.admin.server.AdminReply;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.testing.Full;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class BackupRouteTest {
    private static final AdminRequest REQUEST =
            new AdminRequest("POST", BackupRoute.PATH, Map.of(), Map.of(), "", AdminCaller.LOCAL, "");

    @TempDir
    Path folder;

    /** A backup that is being sent is unlinked but still occupies disk space. */
    @Test
    void limitsConcurrentBackupDownloads() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")))) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            BackupRoute route = new BackupRoute(store, () -> false, () -> {});
            List<FileChannel> sent = List.of(create(route), create(route));

            assertThatThrownBy(() -> route.create(REQUEST))
                    .isInstanceOf(AgentException.class)
                    .hasMessageContaining("the limit of 2 concurrent downloads is reached");

            sent.get(0).close();
            create(route).close();
            sent.get(1).close();
            assertThat(folder.resolve("data/staging")).isEmptyDirectory();
        }
    }

    @Test
    @Full
    void nodeWithoutAQuorumNeedsTheStaleFlag() throws Exception {
        try (LoopbackCluster cluster =
                new LoopbackCluster(folder, config -> config.requestTimeout(Duration.ofSeconds(1))).startAll()) {
            int survivor = cluster.leader();
            cluster.stop((survivor + 1) % LoopbackCluster.SIZE);
            cluster.stop((survivor + 2) % LoopbackCluster.SIZE);
            BackupRoute route = new BackupRoute(cluster.member(survivor), () -> false, () -> {});

            assertThatThrownBy(() -> route.create(REQUEST)).hasMessageContaining("may lack acknowledged writes");
            assertThatThrownBy(() -> route.createForEtcd(REQUEST)).hasMessageContaining("may lack acknowledged writes");

            AdminRequest stale = new AdminRequest(
                    "POST",
                    BackupRoute.PATH,
                    Map.of(),
                    Map.of(BackupRoute.STALE, List.of("true")),
                    "",
                    AdminCaller.LOCAL,
                    "");
            try (FileChannel backup = Objects.requireNonNull(((AdminReply) route.create(stale)).file())) {
                assertThat(backup.size()).isPositive();
            }
        }
    }

    private static FileChannel create(BackupRoute route) throws Exception {
        return Objects.requireNonNull(((AdminReply) route.create(REQUEST)).file());
    }
}
