package io.quorlite.internal.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

class CommandCodecTest {
    private static final Bytes KEY = Bytes.utf8("/registry/pods/a");
    private static final Bytes VALUE = Bytes.utf8("value");

    @Property(tries = 2_000, edgeCases = EdgeCasesMode.NONE)
    @Full
    void roundTripsAnyBatch(@ForAll("batches") List<Proposal> batch) {
        byte[] entry = encode(batch);

        assertThat(CommandCodec.decode(entry)).isEqualTo(batch);
        assertThat(encode(CommandCodec.decode(entry))).isEqualTo(entry);
    }

    @Property(tries = 500, edgeCases = EdgeCasesMode.NONE)
    void rejectsEveryTruncatedEntry(@ForAll("batches") List<Proposal> batch) {
        byte[] entry = encode(batch);

        for (int length = 0; length < entry.length; length++) {
            byte[] cut = Arrays.copyOf(entry, length);
            assertThatThrownBy(() -> CommandCodec.decode(cut)).isInstanceOf(MalformedCommandException.class);
        }
    }

    /**
     * A corrupt byte must yield another batch or a MalformedCommandException, never another exception or a huge
     * allocation.
     */
    @Property(tries = 500, edgeCases = EdgeCasesMode.NONE)
    void decodesOrRejectsCorruptEntries(@ForAll("batches") List<Proposal> batch, @ForAll int seed) {
        byte[] entry = encode(batch);

        for (int i = 0; i < entry.length; i++) {
            byte[] damaged = entry.clone();
            damaged[i] ^= (byte) (1 + Math.floorMod(seed + i, 255));
            decodeOrReject(damaged);
        }
    }

    @Property(tries = 2_000)
    void decodesOrRejectsRandomBytes(@ForAll byte[] garbage) {
        decodeOrReject(garbage);
        byte[] withHeader = new byte[garbage.length + 5];
        withHeader[0] = CommandCodec.VERSION;
        withHeader[4] = 3;
        System.arraycopy(garbage, 0, withHeader, 5, garbage.length);
        decodeOrReject(withHeader);
    }

    private static void decodeOrReject(byte[] bytes) {
        try {
            assertThat(CommandCodec.decode(bytes)).isNotNull();
        } catch (MalformedCommandException refused) {
            assertThat(refused).hasMessageMatching(".+");
        }
    }

    @Test
    void rejectsUnknownVersionAndNamesIt() {
        byte[] entry = encode(List.of());
        entry[0] = 9;

        assertThatThrownBy(() -> CommandCodec.decode(entry))
                .isInstanceOf(MalformedCommandException.class)
                .hasMessage("the log entry has format version 9, but this build reads only version 1");
    }

    @Test
    void rejectsTrailingBytes() {
        byte[] entry = encode(List.of(proposal(new Command.Compact(1))));

        assertThatThrownBy(() -> CommandCodec.decode(Arrays.copyOf(entry, entry.length + 1)))
                .isInstanceOf(MalformedCommandException.class)
                .hasMessageContaining("trailing bytes: 1");
    }

    @Test
    void rejectsImpossibleProposalCount() {
        byte[] entry = {CommandCodec.VERSION, (byte) 0x7f, (byte) 0xff, (byte) 0xff, (byte) 0xff};

        assertThatThrownBy(() -> CommandCodec.decode(entry))
                .isInstanceOf(MalformedCommandException.class)
                .hasMessageContaining("invalid proposal count 2147483647");
    }

    @Test
    void roundTripsMaximumNestingAndRejectsDeeper() {
        Txn deepest = Txn.of(new Op.DeleteRange(KeyRange.single(KEY), false));
        for (int i = 0; i < Txn.DEPTH_MAX; i++) {
            deepest = new Txn(List.of(), List.of(new Op.Nested(deepest)), List.of(new Op.Nested(Txn.of(put(0)))));
        }
        Proposal deep = proposal(new Command.Write(deepest));
        assertThat(CommandCodec.decode(encode(List.of(deep)))).containsExactly(deep);

        Txn tooDeep = new Txn(List.of(), List.of(new Op.Nested(deepest), put(0)), List.of());
        assertThatThrownBy(() -> encode(List.of(deep, proposal(new Command.Write(tooDeep)))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void rejectsInvalidRecordNameAndUnknownSystemWriteFormat() {
        Proposal write = proposal(new Command.SystemWrite(SystemTxn.put("name", VALUE)));
        byte[] entry = encode(List.of(write));
        int name = new String(entry, StandardCharsets.ISO_8859_1).indexOf("name");

        byte[] blank = entry.clone();
        blank[name] = ' ';
        assertThatThrownBy(() -> CommandCodec.decode(blank))
                .isInstanceOf(MalformedCommandException.class)
                .hasMessageContaining("invalid system record name ' ame'");
        byte[] ofLaterFormat = entry.clone();
        ofLaterFormat[name - 4] = 2;
        assertThatThrownBy(() -> CommandCodec.decode(ofLaterFormat))
                .isInstanceOf(MalformedCommandException.class)
                .hasMessageContaining("system record write has format 2, but this build reads only format 1");
    }

    @Test
    void encodesSinglePutWithLittleOverhead() {
        Bytes kilobyte = Bytes.wrap(new byte[1_024]);

        byte[] entry = encode(List.of(proposal(new Command.Write(Txn.of(Op.Put.of(KEY, kilobyte))))));

        assertThat(entry.length).isLessThanOrEqualTo(KEY.length() + kilobyte.length() + 24);
    }

    /** Stored logs must stay readable by later versions, so golden files may be added but never changed. */
    @Test
    void readsAndWritesTheGoldenFiles() throws IOException {
        for (Map.Entry<String, List<Proposal>> golden : goldenBatches().entrySet()) {

            byte[] file = resource("/golden/v1/" + golden.getKey() + ".bin");
            assertThat(CommandCodec.decode(file)).as(golden.getKey()).isEqualTo(golden.getValue());
            assertThat(encode(golden.getValue())).as(golden.getKey()).isEqualTo(file);
        }
    }

    /** Only client commands may have a caller. */
    @Test
    void rejectsNonClientCommandWithCaller() {
        byte[] entry = encode(List.of(proposal(new Command.Login("alice", 1, VALUE))));
        int kind = new String(entry, StandardCharsets.ISO_8859_1).indexOf("alice") - 2;
        byte[] named = new byte[entry.length + 2];
        System.arraycopy(entry, 0, named, 0, kind);
        named[kind] = 10; // kind BY; the following zero byte means the host
        System.arraycopy(entry, kind, named, kind + 2, entry.length - kind);

        assertThatThrownBy(() -> CommandCodec.decode(named))
                .isInstanceOf(MalformedCommandException.class)
                .hasMessageContaining("is not a client command");
    }

    private static byte[] encode(List<Proposal> proposals) {
        return CommandCodec.encode(proposals, 100);
    }

    static Map<String, List<Proposal>> goldenBatches() {
        Map<String, List<Proposal>> batches = new TreeMap<>();
        batches.put("empty", List.of());
        batches.put(
                "single-ops",
                List.of(
                        proposal(new Command.Write(Txn.of(Op.Put.of(KEY, VALUE)))),
                        proposal(new Command.Write(Txn.of(new Op.Put(KEY, VALUE, -5, true, true, true)))),
                        proposal(new Command.Write(Txn.of(new Op.DeleteRange(KeyRange.fromKey(KEY), true))))));
        batches.put(
                "leases",
                List.of(
                        proposal(new Command.LeaseGrant(0x7123456789abcdefL, 3_600)),
                        proposal(new Command.LeaseRevoke(-1)),
                        proposal(new Command.LeaseCheckpoint(List.of(
                                new Command.LeaseCheckpoint.Remaining(7, 300),
                                new Command.LeaseCheckpoint.Remaining(8, 0))))));
        batches.put("compact", List.of(proposal(new Command.Compact(123_456_789))));
        batches.put(
                "restore",
                List.of(
                        proposal(new RestoreStep.Begin(-7, 300_000)),
                        proposal(new RestoreStep.Chunk(-7, 262_144, VALUE)),
                        proposal(new RestoreStep.Load(-7, 0x7123456789abcdefL, 1_000_000_005)),
                        proposal(new RestoreStep.Drop(-7))));
        batches.put(
                "system",
                List.of(proposal(new Command.SystemWrite(new SystemTxn(
                        List.of(new SystemTxn.Condition("token/3f2a", 3), new SystemTxn.Condition("node/1", 0)),
                        List.of(new SystemTxn.Change("token/3f2a", null), new SystemTxn.Change("node/1", VALUE)))))));
        batches.put(
                "sql-pages",
                List.of(
                        proposal(new PageChunk(7, 300, -7, 0, VALUE, null)),
                        proposal(new PageChunk(
                                7, 300, -7, 1, VALUE, new PageChunk.Commit(true, false, -2, 0x123456789abcL, 70_000))),
                        proposal(new PageChunk(
                                7, 301, 8, 0, Bytes.EMPTY, new PageChunk.Commit(false, true, 0x123456789abcL, 5, 3)))));
        batches.put(
                "sql-receipts",
                List.of(proposal(new PageChunk(
                        7,
                        301,
                        8,
                        0,
                        VALUE,
                        new PageChunk.Commit(false, false, 4, 5, 3),
                        List.of(
                                new CommitReceipt(-9, true, 300, -2),
                                new CommitReceipt(1, false, 0, Long.MAX_VALUE))))));
        batches.put("sql-round", List.of(proposal(goldenCommitGroup())));
        batches.put("txn", List.of(proposal(new Command.Write(goldenTxn()))));
        Command put = new Command.Write(Txn.of(Op.Put.of(KEY, VALUE)));
        batches.put(
                "users",
                List.of(
                        proposal(new Command.Authenticated(new Caller.User("Zo\u00eb", 300), put)),
                        proposal(new Command.Authenticated(Caller.HOST, new Command.Compact(5))),
                        proposal(new Command.Login("Zo\u00eb", 300, VALUE))));
        return batches;
    }

    /** Returns a commit group with every kind of value and every optional part. */
    private static CommitGroup goldenCommitGroup() {
        String insert = "INSERT INTO t VALUES (?, ?, ?, ?, ?)";
        List<SqlValue> values = List.of(
                SqlValue.NULL,
                new SqlValue.Int(-5),
                new SqlValue.Real(0.1),
                new SqlValue.Text("Zo\u00eb"),
                new SqlValue.Blob(VALUE));
        SqlStatement plain = new SqlStatement(insert, 3, true, 0, null, 0, values);
        SqlStatement failed =
                new SqlStatement(insert, 300, true, 1, new SqlStatement.SessionState(-1, 2), 2067, values);
        SqlStatement savepoint = new SqlStatement("SAVEPOINT s", 300, false, 0, null, 0, List.of());
        return new CommitGroup(
                7,
                300,
                0x7123456789abcdefL,
                -2,
                true,
                false,
                1_790_000_000_000L,
                List.of(
                        new SqlTransaction(-7, List.of(savepoint, plain, failed)),
                        new SqlTransaction(8, List.of(plain))));
    }

    /** Returns a transaction that covers the targets, relations, sort orders, range kinds and operation kinds. */
    private static Txn goldenTxn() {
        List<Compare> compares = new ArrayList<>();
        for (Compare.Target target : List.of(
                Compare.Target.VERSION,
                Compare.Target.CREATE_REVISION,
                Compare.Target.MOD_REVISION,
                Compare.Target.LEASE)) {
            compares.add(Compare.number(KEY, target, Compare.Relation.GREATER, 300));
        }
        for (Compare.Relation relation : List.of(
                Compare.Relation.EQUAL, Compare.Relation.GREATER, Compare.Relation.LESS, Compare.Relation.NOT_EQUAL)) {
            compares.add(new Compare(KeyRange.prefix(KEY), Compare.Target.VALUE, relation, 0, VALUE));
        }
        List<Op> ranges = new ArrayList<>();
        for (Op.SortTarget target : List.of(
                Op.SortTarget.KEY,
                Op.SortTarget.VERSION,
                Op.SortTarget.CREATE_REVISION,
                Op.SortTarget.MOD_REVISION,
                Op.SortTarget.VALUE)) {
            ranges.add(
                    new Op.Range(KeyRange.fromKey(KEY), 7, 500, target, Op.SortOrder.DESCEND, true, false, 0, 0, 0, 0));
        }
        ranges.add(new Op.Range(
                KeyRange.single(KEY), -1, -1, Op.SortTarget.KEY, Op.SortOrder.ASCEND, false, true, 1, 2, 3, 4));
        Txn inner = new Txn(List.of(), List.of(put(9)), List.of(new Op.DeleteRange(KeyRange.prefix(KEY), false)));
        return new Txn(compares, ranges, List.of(new Op.Nested(inner), put(0)));
    }

    @Provide
    Arbitrary<List<Proposal>> batches() {
        Arbitrary<Command> commands = Arbitraries.oneOf(
                CommandArbitraries.commands(),
                CommandArbitraries.systemWrites(),
                CommandArbitraries.restoreSteps(),
                CommandArbitraries.commitGroups(),
                CommandArbitraries.pageChunks(),
                CommandArbitraries.pageChunks().map(chunk -> new Command.InTerm(5, chunk)),
                CommandArbitraries.systemWrites().map(write -> new Command.InTerm(5, write)),
                CommandArbitraries.txns()
                        .map(txn -> new Command.Authenticated(new Caller.User("alice", 5), new Command.Write(txn))),
                Arbitraries.longs()
                        .map(lease -> new Command.Authenticated(Caller.HOST, new Command.LeaseRevoke(lease))),
                Arbitraries.longs().greaterOrEqual(0).map(since -> new Command.Login("bob", since, VALUE)),
                Arbitraries.longs().map(Command.Compact::new),
                Arbitraries.longs().map(Command.LeaseRevoke::new),
                Combinators.combine(Arbitraries.longs(), Arbitraries.longs()).as(Command.LeaseGrant::new));
        return Combinators.combine(Arbitraries.longs(), Arbitraries.longs(), commands)
                .as((origin, sequence, command) -> new Proposal(new RequestId(origin, sequence), command))
                .list()
                .ofMaxSize(4);
    }

    private static Op.Put put(long lease) {
        return Op.Put.of(KEY, VALUE, lease);
    }

    private static Proposal proposal(Command command) {
        return new Proposal(new RequestId(0x0123456789abcdefL, 1_000), command);
    }

    private static byte[] resource(String name) throws IOException {
        try (InputStream in = CommandCodecTest.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new AssertionError("no resource " + name);
            }
            return in.readAllBytes();
        }
    }
}
