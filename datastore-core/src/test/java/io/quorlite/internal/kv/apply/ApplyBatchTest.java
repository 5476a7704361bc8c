package io.quorlite.internal.kv.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ScriptedReplication;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RequestId;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests memory use when many entries are delivered at once, as in a replay after a power loss or on a lagging member.
 */
final class ApplyBatchTest {
    private static final int VALUE_BYTES = 128 << 10;
    private static final Bytes VALUE = Bytes.wrap(new byte[VALUE_BYTES]);
    private static final long OTHERS = -1;

    @TempDir
    private Path directory = Path.of("");

    private final ScriptedReplication log = new ScriptedReplication();
    private MemberStore store;
    private Replica replica;
    private long index;

    @BeforeEach
    void open() throws Exception {
        store = DatastoreAccess.open(DatastoreConfig.builder(directory).build(), (settings, identity, data) -> log);
        replica = Objects.requireNonNull(log.replica);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private CommittedEntry entry(Txn txn) {
        Proposal proposal = new Proposal(new RequestId(OTHERS, ++index), new Command.Write(txn));
        return new CommittedEntry(index, 1, CommandCodec.encode(List.of(proposal), 100));
    }

    /** The entries read more than the heap can hold, but no local caller waits for their results. */
    @Test
    void discardsResultsThatNoLocalCallerAwaits() {
        replica.apply(List.of(entry(Txn.of(Op.Put.of(Bytes.utf8("large"), VALUE)))));
        Op range = Op.Range.of(KeyRange.all());
        Txn reads = new Txn(List.of(), Collections.nCopies(256, range), List.of());
        List<CommittedEntry> entries = new ArrayList<>();
        for (long read = 0; read < Runtime.getRuntime().maxMemory(); read += 256L * VALUE_BYTES) {
            entries.add(entry(reads));
        }

        replica.apply(entries);

        assertThat(replica.appliedIndex()).isEqualTo(index);
    }

    /** Local callers must get their results before later entries produce more. The proposer bypasses the pacing. */
    @Test
    void endsBatchWhenBufferedResultsReachLimit() {
        replica.apply(List.of(entry(Txn.of(Op.Put.of(Bytes.utf8("large"), VALUE)))));
        Op range = Op.Range.of(KeyRange.all());
        int ranges = (int) (ApplyBatch.PRODUCED_BYTES_MAX / VALUE_BYTES);
        Op put = Op.Put.of(Bytes.utf8("small"), Bytes.EMPTY);
        List<Op> ops = Stream.concat(
                        Stream.of(put), Stream.generate(() -> range).limit(ranges))
                .toList();
        List<Long> appliedWhenAnswered = new ArrayList<>();
        List<CommittedEntry> entries = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            var unused = DatastoreAccess.node(store)
                    .log()
                    .proposer()
                    .propose(new Command.Write(new Txn(List.of(), ops, List.of())))
                    .thenRun(() -> appliedWhenAnswered.add(replica.appliedIndex()));
            entries.add(new CommittedEntry(++index, 1, log.take().entry()));
        }

        replica.apply(entries);

        assertThat(appliedWhenAnswered).containsExactly(2L, 3L, 4L);
    }
}
