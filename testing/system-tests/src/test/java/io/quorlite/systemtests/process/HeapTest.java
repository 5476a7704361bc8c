package io.quorlite.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.faults.ProcessCluster;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap size of a node started by the launcher, as the GC log reports it. */
@Full
@RealTime
class HeapTest {
    private static final Pattern HEAP_AFTER_A_COLLECTION = Pattern.compile("M\\((\\d+)M\\)");
    private static final int VALUES = 60;
    private static final int VALUE_BYTES = 1 << 20;

    @TempDir
    Path folder;

    /** The node builds the range response of 60 MiB in memory. */
    @Test
    void shrinksHeapAfterLargeRange() throws Exception {
        Path log = folder.resolve("gc.log");
        try (ProcessCluster cluster = new ProcessCluster(Launcher.path(), folder, 1, List.of())) {
            cluster.node(0).setEnvironment("NODE_AGENT_JAVA_OPTIONS", "-Xlog:gc:file=" + log);
            cluster.startAll();
            Waiting.until(
                    "a leader", Duration.ofSeconds(60), () -> cluster.status(0).getLeader() != 0);
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(cluster.channel(0))
                    .withMaxInboundMessageSize(2 * VALUES * VALUE_BYTES)
                    .withDeadlineAfter(3, TimeUnit.MINUTES);
            for (int i = 0; i < VALUES; i++) {
                kv.put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a" + i))
                        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
                        .build());
            }

            int listed = kv.range(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("a"))
                            .setRangeEnd(ByteString.copyFromUtf8("b"))
                            .build())
                    .getKvsCount();

            assertThat(listed).isEqualTo(VALUES);
            int most = megabytes(log).stream().max(Integer::compare).orElseThrow();
            assertThat(most).isGreaterThan(VALUES);
            Waiting.until("a heap of less than " + most + " MiB", Duration.ofMinutes(3), () -> {
                List<Integer> sizes = megabytes(log);
                return sizes.get(sizes.size() - 1) < most - VALUES / 3;
            });
        }
    }

    private static List<Integer> megabytes(Path log) throws IOException {
        return HEAP_AFTER_A_COLLECTION
                .matcher(Files.readString(log))
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .toList();
    }
}
