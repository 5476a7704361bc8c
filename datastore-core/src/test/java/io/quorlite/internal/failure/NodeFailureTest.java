package io.quorlite.internal.failure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.RecordingSink;
import io.quorlite.datastore.ScriptedReplication;
import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RequestId;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.Txn;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a member handles fatal errors, corruption and redelivered entries. */
@RealTime
@SafetyVerdict
class NodeFailureTest {
    @TempDir
    Path temp;

    @Test
    void stopsServingAndWritingAfterFatalError() throws Exception {
        ScriptedReplication log = new ScriptedReplication();
        try (MemberStore store = open(log)) {
            CompletableFuture<OpResult.Put> sent = store.put(put("a"));
            CompletableFuture<Void> terminated = store.terminated();
            RecordingSink sink = new RecordingSink();
            store.watch(sink);
            IOException cause = new IOException("injected");

            replica(log).fatal(cause);

            assertThat(FailureKinds.kindOf(sent)).isEqualTo(Kind.OUTCOME_UNKNOWN);
            assertThat(FailureKinds.kindOf(store.put(put("b")))).isEqualTo(Kind.STOPPED);
            assertThat(FailureKinds.kindOf(store.range(Op.Range.of(KeyRange.all()), ReadLevel.SERIALIZABLE)))
                    .isEqualTo(Kind.STOPPED);
            assertThat(sink.hasFailed()).isTrue();
            assertThatThrownBy(terminated::get)
                    .isInstanceOf(ExecutionException.class)
                    .hasCause(cause);
            assertThatThrownBy(() -> replica(log).apply(List.of(new CommittedEntry(1, 1, new byte[0]))))
                    .isInstanceOf(DatastoreException.class);
            assertThatThrownBy(() -> replica(log).persist()).isInstanceOf(DatastoreException.class);
            Polling.await("leaving the group", () -> log.closed);
        }
    }

    @Test
    void requestsAfterLogCorruptionAdviseRestart() throws Exception {
        ScriptedReplication log = new ScriptedReplication();
        try (MemberStore store = open(log)) {
            replica(log).fatal(new CorruptLogException("segment 7 is corrupt"));

            assertThat(FailureKinds.kindOf(store.put(put("a")))).isEqualTo(Kind.STOPPED);
            assertThatThrownBy(store.put(put("a"))::join)
                    .hasMessageContainingAll("segment 7 is corrupt", "restart the member");
        }
    }

    @Test
    void applyThrowsOnUndecodableEntry() throws Exception {
        ScriptedReplication log = new ScriptedReplication();
        try (MemberStore store = open(log)) {
            assertThatThrownBy(() -> replica(log).apply(List.of(new CommittedEntry(1, 1, new byte[] {99, 1, 2}))))
                    .hasMessageContaining("version 99");
            assertThat(store.revision()).isEqualTo(1);
        }
    }

    @Test
    void skipsRedeliveredEntries() throws Exception {
        ScriptedReplication log = new ScriptedReplication();
        try (MemberStore store = open(log)) {
            CommittedEntry first = entry(1);
            CommittedEntry second = entry(2);

            replica(log).apply(List.of(first));
            replica(log).apply(List.of(first, second));
            replica(log).apply(List.of(second));

            assertThat(store.revision()).isEqualTo(3);
            assertThat(replica(log).appliedIndex()).isEqualTo(2);
        }
    }

    @Test
    void commandBoundToAnotherTermIsNoOp() throws Exception {
        ScriptedReplication log = new ScriptedReplication();
        try (MemberStore store = open(log)) {
            Command put = new Command.Write(Txn.of(put("a")));
            Proposal bound = new Proposal(new RequestId(1, 1), new Command.InTerm(3, put));
            byte[] data = CommandCodec.encode(List.of(bound), 100);
            assertThat(CommandCodec.decode(data)).containsExactly(bound);

            replica(log).apply(List.of(new CommittedEntry(1, 4, data)));
            assertThat(store.revision()).isEqualTo(1);
            replica(log).apply(List.of(new CommittedEntry(2, 3, data)));
            assertThat(store.revision()).isEqualTo(2);
        }
    }

    @Test
    void installedSnapshotReplacesStore() throws Exception {
        Path copy = temp.resolve("copy.db");
        HashResult hash;
        try (MemberStore source = openOnMemory(temp.resolve("source"))) {
            for (int i = 0; i < 20; i++) {
                LoopbackCluster.put(source, "key-" + i, "value");
            }
            LoopbackCluster.get(source.grantLease(7, 60));
            hash = LoopbackCluster.get(source.hash(0));
            DatastoreAccess.node(source).replica().copyTo(copy);
        }
        ScriptedReplication log = new ScriptedReplication();
        try (MemberStore store = open(log)) {
            CompletableFuture<OpResult.Put> sent = store.put(put("a"));

            replica(log).install(copy);

            // The write may be in the snapshot, and no later entry would reveal that.
            assertThat(FailureKinds.kindOf(sent)).isEqualTo(Kind.OUTCOME_UNKNOWN);
            assertThat(LoopbackCluster.get(store.hash(0))).isEqualTo(hash);
            assertThat(DatastoreAccess.node(store).state().leases().exists(7)).isTrue();
            assertThat(replica(log).appliedIndex()).isEqualTo(store.status().appliedIndex());
        }
    }

    @Test
    void singleNodeRejectsCorruptRowAndServesOthers() throws Exception {
        Path dir = temp.resolve("d");
        String value = "value-to-be-damaged".repeat(20);
        try (MemberStore store = openOnMemory(dir)) {
            LoopbackCluster.put(store, "a", value);
        }
        flipABit(dir.resolve("db/quorlite.db"), value);

        try (MemberStore store = openOnMemory(dir)) {
            CompletableFuture<?> read = store.range(Op.Range.of(KeyRange.all()), ReadLevel.SERIALIZABLE);

            assertThat(FailureKinds.kindOf(read)).isEqualTo(Kind.CORRUPT);
            assertThat(store.status().alarms()).contains("CORRUPT");
            LoopbackCluster.put(store, "b", "1");
            assertThat(LoopbackCluster.get(
                                    store.range(Op.Range.of(KeyRange.single(Bytes.utf8("b"))), ReadLevel.LINEARIZABLE))
                            .kvs())
                    .hasSize(1);
            assertThat(store.terminated()).isNotDone();
        }
    }

    /** Otherwise only the receiver would detect the corruption, and it would request the snapshot forever. */
    @Test
    void senderDetectsCorruptionInSnapshot() throws Exception {
        Path dir = temp.resolve("source");
        String value = "value-to-be-copied".repeat(20);
        try (MemberStore store = openOnMemory(dir)) {
            LoopbackCluster.put(store, "a", value);
        }
        flipABit(dir.resolve("db/quorlite.db"), value);

        try (MemberStore store = openOnMemory(dir)) {
            assertThat(store.status().alarms()).isEmpty();
            assertThatThrownBy(() -> DatastoreAccess.node(store).replica().copyTo(temp.resolve("copy.db")))
                    .isInstanceOf(CorruptDatabaseException.class);
            assertThat(store.status().alarms()).contains("CORRUPT");
        }
    }

    private MemberStore open(Replication log) throws IOException {
        return DatastoreAccess.open(configIn(temp.resolve("scripted")), (config, identity, directory) -> log);
    }

    private static MemberStore openOnMemory(Path dir) throws IOException {
        return DatastoreAccess.open(configIn(dir), (config, identity, directory) -> MemoryReplication.single());
    }

    private static Replica replica(ScriptedReplication log) {
        Replica replica = log.replica;
        if (replica == null) {
            throw new AssertionError("not started");
        }
        return replica;
    }

    private static Op.Put put(String key) {
        return Op.Put.of(Bytes.utf8(key), Bytes.utf8("value"));
    }

    private static CommittedEntry entry(long index) {
        Proposal proposal = new Proposal(new RequestId(1, index), new Command.Write(Txn.of(put("key-" + index))));
        return new CommittedEntry(index, 1, CommandCodec.encode(List.of(proposal), 100));
    }

    private static void flipABit(Path file, String inside) throws IOException {
        String content = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
        int at = content.indexOf(inside);
        assertThat(at).as("the value in the file").isPositive();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {(byte) (content.charAt(at + 3) ^ 4)}), at + 3L);
        }
    }

    /**
     * Returns a configuration with fixed peers, so that all stores of a test share a cluster id and can install each
     * other's snapshots.
     */
    private static DatastoreConfig configIn(Path directory) {
        return DatastoreConfig.builder(directory)
                .peers(List.of(new Member(0, "default", new PeerAddress("127.0.0.1", 2380), false)))
                .build();
    }
}
