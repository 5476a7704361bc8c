package io.quorlite.etcd;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.locks.ElectedLeader;
import io.quorlite.locks.FencedLock;
import io.quorlite.locks.Locks;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the locks and elections of an embedding application share their queues with the real etcdctl. */
@Timeout(120)
@RealTime
class EmbeddedLocksWithEtcdctlTest {
    private static final Duration TTL = Duration.ofMinutes(10);

    private record Etcdctl(Process process, Path output) {
        List<String> lines() throws IOException {
            return Files.readAllLines(output);
        }

        void awaitLine(String text) {
            await("etcdctl to print " + text, () -> lines().stream().anyMatch(line -> line.startsWith(text)));
        }
    }

    @TempDir
    Path folder;

    private final List<Process> processes = new ArrayList<>();
    private MemberStore store;
    private RunningServer server;
    private Locks locks;

    @BeforeEach
    void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
        server = RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
        locks = Locks.of(store);
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        server.close();
        store.close();
    }

    @Test
    void lockPassesToEtcdctlAndBack() throws Exception {
        FencedLock first = locks.lock("l", TTL);
        Etcdctl etcdctl = etcdctl("lock", "l");
        awaitQueue("l/", 2);
        FutureTask<FencedLock> third = new FutureTask<>(() -> locks.lock("l", TTL));
        new Thread(third).start();
        awaitQueue("l/", 3);
        assertThat(etcdctl.lines()).isEmpty();

        first.close();
        etcdctl.awaitLine("l/");
        assertThat(locks.tryLock("l", TTL, Duration.ZERO)).isEmpty();
        assertThat(third).isNotDone();
        long tokenOfEtcdctl = locks.leader("l").get().orElseThrow().createRevision();

        etcdctl.process().destroy(); // etcdctl unlocks on SIGTERM
        try (FencedLock last = third.get()) {
            assertThat(tokenOfEtcdctl).isStrictlyBetween(first.fencingToken(), last.fencingToken());
        }
    }

    @Test
    void leadershipPassesToEtcdctlAndBack() throws Exception {
        ElectedLeader first = locks.campaign("e", TTL, Bytes.utf8("embedded"));
        Etcdctl listener = etcdctl("elect", "--listen", "e");
        listener.awaitLine("embedded");
        Etcdctl candidate = etcdctl("elect", "e", "external");
        awaitQueue("e/", 2);
        first.proclaim(Bytes.utf8("proclaimed")).get();
        listener.awaitLine("proclaimed");
        assertThat(candidate.lines()).isEmpty();

        first.close();
        candidate.awaitLine("external");
        listener.awaitLine("external");
        assertThat(locks.leader("e").get().orElseThrow().value()).isEqualTo(Bytes.utf8("external"));
        FutureTask<ElectedLeader> third = new FutureTask<>(() -> locks.campaign("e", TTL, Bytes.utf8("again")));
        new Thread(third).start();
        awaitQueue("e/", 2);
        assertThat(third).isNotDone();

        candidate.process().destroy(); // etcdctl resigns on SIGTERM
        try (ElectedLeader last = third.get()) {
            listener.awaitLine("again");
            assertThat(listener.lines()).contains("e/" + Long.toHexString(last.leaseId()));
        }
    }

    private void awaitQueue(String prefix, int length) {
        Op.Range count = Op.Range.count(KeyRange.prefix(Bytes.utf8(prefix)));
        await(
                length + " keys in " + prefix,
                () -> store.range(count, ReadLevel.LINEARIZABLE).get().count() == length);
    }

    private Etcdctl etcdctl(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                RealEtcd.binDirectory().orElseThrow().resolve("etcdctl").toString(),
                "--endpoints=127.0.0.1:" + server.port()));
        command.addAll(List.of(arguments));
        Path output = folder.resolve("etcdctl-" + processes.size());
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCDCTL_"));
        Process process = builder.start();
        processes.add(process);
        return new Etcdctl(process, output);
    }
}
