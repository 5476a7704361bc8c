package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a store that has reached its quota can be recovered like etcd, using only etcdctl. */
@Timeout(120)
@RealTime
@SafetyVerdict
class FullStoreTest {
    private static final int VALUE_BYTES = 20_000;

    @TempDir
    Path folder;

    @Test
    void recoversFromExceededQuotaWithEtcdctl() throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        DatastoreConfig small =
                DatastoreConfig.builder(folder).quotaBytes(2_000_000).build();
        try (MemberStore store = MemberStore.open(small);
                RunningServer server = RunningServer.start(
                        store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build())) {
            fill(store, VALUE_BYTES);
            fill(store, 1);
            String member = Long.toUnsignedString(store.status().replication().memberId());
            assertThatThrownBy(() -> etcdctl(server, "put", "one", "more"))
                    .hasMessageContaining("etcdserver: mvcc: database space exceeded");
            assertThat(etcdctl(server, "alarm", "list")).isEqualTo("memberID:" + member + " alarm:NOSPACE \n");

            assertThat(etcdctl(server, "del", "--prefix", "fill/")).matches("\\d\\d+\n");
            etcdctl(server, "compaction", String.valueOf(store.revision()));
            etcdctl(server, "defrag");
            etcdctl(server, "alarm", "disarm");

            assertThat(etcdctl(server, "alarm", "list")).isEmpty();
            assertThat(etcdctl(server, "put", "one", "more")).isEqualTo("OK\n");
            store.put(put(0, VALUE_BYTES)).join();
        }
    }

    /** Puts values of the given size until the store rejects one for lack of space. */
    private static void fill(MemberStore store, int valueBytes) {
        for (int i = 0; ; i++) {
            try {
                store.put(put(i, valueBytes)).join();
            } catch (CompletionException e) {
                assertThat(StatusMapper.of(e)).isEqualTo(StatusMapper.of(DatastoreException.Kind.NO_SPACE));
                return;
            }
        }
    }

    private static Op.Put put(int number, int valueBytes) {
        return Op.Put.of(Bytes.utf8("fill/" + valueBytes + "/" + number), Bytes.wrap(new byte[valueBytes]));
    }

    private static String etcdctl(RunningServer server, String... arguments) throws IOException, InterruptedException {
        return RealEtcd.run(
                "etcdctl",
                Stream.concat(
                                Stream.of("--endpoints=127.0.0.1:" + server.port(), "--command-timeout=30s"),
                                Stream.of(arguments))
                        .toArray(String[]::new));
    }
}
