package io.quorlite.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.etcd.proto.kv.KeyValue;
import io.quorlite.etcd.proto.rpc.AlarmRequest;
import io.quorlite.etcd.proto.rpc.AlarmType;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.faults.ProcessCluster;
import io.quorlite.faults.Waiting;
import io.quorlite.faults.cluster.LoopDisk;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/** A real node on a 64 MiB file system that the node or another process fills. Needs root. */
@Full
@RealTime
@SafetyVerdict
class FullDiskTest {
    private static final int NO_SPACE = 14;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path folder;

    private final TreeSet<String> acknowledged = new TreeSet<>();
    private ByteString value = ByteString.copyFrom(new byte[100 << 10]);
    private LoopDisk disk;
    private ProcessCluster cluster;
    private int written;

    @BeforeEach
    void start() throws Exception {
        disk = mounted();
        cluster = new ProcessCluster(Launcher.path(), folder, 1, List.of());
        cluster.node(0).keepDataIn(disk.path());
        cluster.startAll();
    }

    private LoopDisk mounted() throws InterruptedException {
        try {
            return new LoopDisk(folder.resolve("disk.img"), folder.resolve("disk"), 64 << 20);
        } catch (IOException e) {
            throw new TestAbortedException("no file system can be mounted here: " + e.getMessage());
        }
    }

    @AfterEach
    void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
        if (disk != null) {
            disk.close();
        }
    }

    @Test
    void allowsReadsAndDeletesAndRecoversAfterNodeFillsDisk() throws Exception {
        for (int round = 1; round <= 3; round++) {
            putUntilFull(50);
            everythingIsThere();
            if (round == 2) {
                cluster.node(0).kill();
                cluster.startAll();
                everythingIsThere();
                putUntilFull(0); // a restart also frees some space
            }

            deleteAll();

            Waiting.until("writes to be taken again", LIMIT, () -> put("again"));
        }
        assertThat(cluster.node(0).output())
                .contains("rejects writes because its disk is nearly full")
                .contains("accepts writes again");
    }

    @Test
    void servesReadsRestartsAndRecoversAfterOtherProcessFillsDisk() throws Exception {
        Path reserve = putAndAwaitReserve(20);

        disk.fill(5 << 20);
        Waiting.until("the alarm", LIMIT, () -> alarms() == 1);
        takeTheRest();
        Waiting.until("a use for the reserve", LIMIT, () -> Files.size(reserve) < 4 << 20);

        assertThat(put("refused")).isFalse();
        everythingIsThere();
        delete("k3");
        cluster.node(0).kill();
        cluster.startAll();
        everythingIsThere();
        delete("k4");
        assertThat(put("refused")).isFalse();

        Files.delete(rest());
        disk.empty();
        Waiting.until("writes to be taken again", LIMIT, () -> put("again"));
        everythingIsThere();
        Waiting.until("a whole reserve again", LIMIT, () -> Files.size(reserve) == 4 << 20);
    }

    /** A node checkpoints its WAL when the disk becomes nearly full, which makes the database file grow. */
    @Test
    void keepsRunningIfCheckpointRunsOutOfSpace() throws Exception {
        value = ByteString.copyFrom(new byte[8 << 10]); // small writes stay in the WAL for a long time
        Path reserve = putAndAwaitReserve(400);

        disk.fill(2200 << 10); // just too much for a release of the reserve
        Waiting.until("the checkpoint to use up the free space", LIMIT, () -> Files.size(reserve) < 4 << 20);

        assertThat(put("refused")).isFalse();
        everythingIsThere();
        delete("k3");
        cluster.node(0).kill();
        cluster.startAll();
        everythingIsThere();
    }

    /** A write in flight may then run out of space, which stops the node. */
    @Test
    void suddenlyFullDiskCausesAtMostARestart() throws Exception {
        putAndAwaitReserve(20);

        disk.fill(0);
        Waiting.until("the alarm, and all that was acknowledged", LIMIT, () -> {
            if (!cluster.node(0).isAlive()) {
                assertThat(cluster.node(0).exitCode()).isEqualTo(NO_SPACE);
                cluster.startAll();
            }
            return alarms() == 1 && keys().equals(List.copyOf(acknowledged));
        });
        delete("k3");
        everythingIsThere();
    }

    private Path putAndAwaitReserve(int keys) throws Exception {
        for (int i = 0; i < keys; i++) {
            assertThat(put("k" + i)).isTrue();
        }
        Path reserve = cluster.node(0).dataDirectory().resolve("reserve");
        Waiting.until("a whole reserve", LIMIT, () -> Files.exists(reserve) && Files.size(reserve) == 4 << 20);
        return reserve;
    }

    private Path rest() {
        return disk.path().resolve("rest");
    }

    /** Consumes the space that is free now, but not space that the node frees meanwhile. */
    private void takeTheRest() throws IOException {
        byte[] some = new byte[64 << 10];
        long taken = 0;
        long free = Files.getFileStore(disk.path()).getUsableSpace();
        try {
            for (; taken < free; taken += some.length) {
                Files.write(rest(), some, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space left on device");
        }
    }

    @Test
    void startWithoutSpaceOrReserveFailsUntilSpaceIsFreed() throws Exception {
        assertThat(put("a")).isTrue();
        cluster.node(0).kill();
        Files.deleteIfExists(cluster.node(0).dataDirectory().resolve("reserve"));
        disk.fill(0);
        cluster.node(0).start();

        assertThat(cluster.node(0).awaitExit(60)).isEqualTo(NO_SPACE);
        assertThat(cluster.node(0).output())
                .containsPattern("the disk of \\S+ is full\\. Acknowledged writes are safe")
                .doesNotContain("\tat ");

        disk.empty();
        cluster.startAll();
        everythingIsThere();
    }

    /** Puts a key and returns whether it was accepted. Asserts that a rejection is for lack of space. */
    private boolean put(String key) {
        try {
            cluster.kv(0)
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setValue(value)
                            .build());
            acknowledged.add(key);
            written++;
            return true;
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode())
                    .as(e + cluster.node(0).output())
                    .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(e.getStatus().getDescription()).isEqualTo("etcdserver: mvcc: database space exceeded");
            return false;
        }
    }

    /**
     * Writes until more than {@code least} puts have succeeded and the NOSPACE alarm is set. This also fills space that
     * the node frees by compaction.
     */
    private void putUntilFull(int least) throws Exception {
        int before = written;
        Waiting.until("more than " + least + " writes and a full disk", LIMIT, () -> {
            while (put("key-" + written)) {
                assertThat(written).as("writes on a disk of 64 MiB").isLessThan(5_000);
            }
            return written - before > least && alarms() == 1;
        });
    }

    private void delete(String key) {
        long deleted = cluster.kv(0)
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .build())
                .getDeleted();
        assertThat(deleted).isEqualTo(1);
        acknowledged.remove(key);
    }

    private void deleteAll() {
        long revision = cluster.kv(0)
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .setRangeEnd(ByteString.copyFromUtf8("z"))
                        .build())
                .getHeader()
                .getRevision();
        acknowledged.clear();
        cluster.kv(0)
                .compact(CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(true)
                        .build());
    }

    private void everythingIsThere() {
        List<String> keys;
        try {
            keys = keys();
        } catch (StatusRuntimeException e) {
            throw new AssertionError(cluster.node(0).output(), e);
        }
        assertThat(keys).containsExactlyElementsOf(acknowledged);
    }

    /** Returns the keys that have the expected value. */
    private List<String> keys() {
        return cluster
                .kv(0)
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .setRangeEnd(ByteString.copyFromUtf8("z"))
                        .build())
                .getKvsList()
                .stream()
                .filter(kv -> kv.getValue().equals(value))
                .map(KeyValue::getKey)
                .map(ByteString::toStringUtf8)
                .toList();
    }

    private long alarms() {
        return MaintenanceGrpc.newBlockingStub(cluster.channel(0))
                .alarm(AlarmRequest.getDefaultInstance())
                .getAlarmsList()
                .stream()
                .filter(alarm -> alarm.getAlarm() == AlarmType.NOSPACE)
                .count();
    }
}
